// Translates files that were written for ZooKeeper to Kafka 4. Pure.
//
// It edits only the lines that it understands and must change, and a comment says why. Everything
// else stays byte for byte. So every translation ends as ranges of the text (text_changes.h), and
// nothing is printed again from a tree.
//
//   modernize.cc          what kind of text it is
//   settings.h            a broker's settings, the same for both kinds of file
//   properties_file.cc    a properties file
//   commands.h            command lines
//   compose.cc            a compose file: service.h reads a service, cluster.h says what it is, and
//                         broker_service.h, service_commands.h and neighbors.h what must change
//   yaml_editor.h         makes those changes in the text
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// kraftlab's own image takes the same variables and has the same folders.
inline constexpr std::string_view todays_image = "apache/kafka:4.4.0";

// Marks what the user must still do.
inline constexpr std::string_view not_translated = "NOT TRANSLATED";

// The text of a file that a compose file names, relative to it; nothing: it cannot be read.
using ReadFile = std::function<std::optional<std::string>(const std::string& path)>;

struct Modernized {
  std::string text;
  bool is_of_kafka = true;  // false: there is no broker of a known image, and no old command
};

// `name`: of the file, "" for a pasted text; the content decides where it says nothing.
Result<Modernized> modernize(std::string_view text, std::string_view name,
                             const ReadFile& read_file);

Result<Modernized> todays_compose(std::string_view text, const ReadFile& read_file);
Result<std::string> todays_properties(std::string_view text);
bool looks_like_properties(std::string_view text);

}  // namespace kraftlab
