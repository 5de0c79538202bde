// Converts bytes to text as the named Kafka deserializer class would. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "broker/client/common/tool_error.h"

namespace kafka {

using Deserializer = std::function<ToolResult<std::string>(std::string_view bytes)>;

// With an empty class name, the bytes stay unchanged. `encoding` applies to strings and UUIDs.
[[nodiscard]] ToolResult<Deserializer> make_deserializer(std::string_view class_name,
                                                         const std::string& encoding);

}  // namespace kafka
