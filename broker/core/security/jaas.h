// JAAS, the syntax in which Java's programs name a login module and its options.
//
//   module := CLASS (required | requisite | sufficient | optional) (NAME=VALUE)* ;
//   file   := (SECTION { module* } ;)*
//
// A value is a word, or quoted text with backslash escapes. The end of the line also ends a quote.
// Comments are as in Java, and a single / also begins one. In a file, ${NAME} in a value stands for
// a system property.
//
// Java refuses a number or a path without quotes, but this parser accepts it with a warning. An
// error names its line or option and never quotes a value, which may be a password.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/warn.h"
#include "protocol/result.h"

namespace kafka {

using JaasOptions = std::map<std::string, std::string>;
using SystemProperties = std::map<std::string, std::string, std::less<>>;

struct JaasModule {
  std::string class_name;
  JaasOptions options;

  bool operator==(const JaasModule&) const = default;
};

using JaasSections = std::map<std::string, std::vector<JaasModule>>;

// Parses the value of sasl.jaas.config, which must have exactly one module.
Result<JaasModule> parse_jaas_module(std::string_view text, const Warn& warn);

// Parses a JAAS file, and leaves out sections without modules.
Result<JaasSections> parse_jaas_file(std::string_view text, const SystemProperties& properties,
                                     const Warn& warn);

}  // namespace kafka
