// JAAS, the syntax in which Java's programs name a login module and its options.
//
//   module := CLASS (required | requisite | sufficient | optional) (NAME=VALUE)* ;
//   file   := (SECTION { module* } ;)*
//
// A value is a word, or text in double or single quotes with backslash escapes. Comments are Java's.
// An error names its line and never quotes the text, which holds passwords.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace kafka {

struct JaasModule {
  std::string class_name;
  std::map<std::string, std::string> options;

  bool operator==(const JaasModule&) const = default;
};

using JaasSections = std::map<std::string, std::vector<JaasModule>>;

// The value of sasl.jaas.config: exactly one module.
Result<JaasModule> parse_jaas_module(std::string_view text);

Result<JaasSections> parse_jaas_file(std::string_view text);

}  // namespace kafka
