// The properties that a user gives to a tool: a file, and over it key=value words.
//
// Each source gets Java's names before it meets another. So no spelling of a property escapes a
// tool's checks, or wins against a source of higher rank.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/client/common/addresses.h"
#include "broker/client/librdkafka_names.h"

namespace kafka {

// None without a path.
[[nodiscard]] inline ToolResult<ClientProperties> file_properties(
    const std::optional<std::string>& path) {
  if (!path) {
    return ClientProperties();
  }
  auto read = TRY(read_client_properties(*path));
  return with_java_names(std::move(read));
}

[[nodiscard]] inline ClientProperties overridden(ClientProperties properties,
                                                 const std::vector<std::string>& words) {
  ClientProperties given = with_java_names(parse_key_values(words));
  given.merge(properties);
  return given;
}

}  // namespace kafka
