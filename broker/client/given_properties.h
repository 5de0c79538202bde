// The properties that a user gives to a tool: a file, and key=value arguments that override it.
//
// Each source's names are converted to Java's before the sources are merged. So librdkafka's name
// for a property cannot escape a tool's checks, or override a source with higher priority.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/client/common/addresses.h"
#include "broker/client/librdkafka_names.h"

namespace kafka {

// Reads a properties file. Without a path, the result is empty.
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
