// Formatters: how the console consumer writes a record. Pure: bytes in, text out.
//
// DefaultMessageFormatter writes, in this order and only what is asked for:
//   CreateTime:… Partition:… Offset:… Delivery:… Epoch:… headers key value
// key.separator stands between them, line.separator at the end. LoggingMessageFormatter writes the
// same; NoOpMessageFormatter nothing. The formatters of internal topics write JSON.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "broker/client/common/addresses.h"
#include "broker/client/common/tool_error.h"
#include "broker/client/consumer/fetched_records.h"

namespace kafka {

// Appends the text of a record. A deserializer that does not like the bytes is an error.
using Formatter = std::function<ToolResult<>(const ConsumedRecord& record, std::string& out)>;

inline constexpr std::string_view default_formatter =
    "org.apache.kafka.tools.consumer.DefaultMessageFormatter";

// By the class name that Kafka's has; a ClassNotFoundException otherwise.
[[nodiscard]] ToolResult<Formatter> make_formatter(std::string_view class_name,
                                                   const ClientProperties& properties);

}  // namespace kafka
