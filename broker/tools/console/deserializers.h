// Bytes as text, by the class name of one of Kafka's deserializers. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "broker/client/common/tool_error.h"

namespace kafka {

using Deserializer = std::function<ToolResult<std::string>(std::string_view bytes)>;

// Without a name, the bytes stay as they are. `encoding` is that of strings and UUIDs.
[[nodiscard]] ToolResult<Deserializer> make_deserializer(std::string_view class_name,
                                                         const std::string& encoding);

}  // namespace kafka
