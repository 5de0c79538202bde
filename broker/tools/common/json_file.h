// A file of JSON that a tool is given.
#pragma once

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "broker/client/common/console.h"
#include "broker/client/common/given_file.h"
#include "broker/client/common/tool_error.h"

namespace kafka {

// `read(root)` takes the values out and may throw nlohmann's exceptions: then the file does not
// have the expected form (reported as `exception`). If the file is not JSON, root is discarded.
template <class T, class Read>
[[nodiscard]] ToolResult<T> read_json_file(const std::string& path, std::string_view exception,
                                           Read read) {
  const UserText file =
      TRY(read_given_file(path, {"java.io.IOException", "Unable to read file " + path, {}}));
  nlohmann::json root(nlohmann::json::value_t::discarded);
  try {
    root = nlohmann::json::parse(file.text);
  } catch (const nlohmann::json::exception& error) {  // Apache Kafka's sentence has no line number
    print_error("{}: {}\n", path, error.what());
  }
  try {
    return read(root);
  } catch (const nlohmann::json::exception& error) {
    return tool_failure(exception,
                        fmt::format("{} does not have the expected form: {}", path, error.what()));
  }
}

}  // namespace kafka
