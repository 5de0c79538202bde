// Dates as java.text.SimpleDateFormat prints them. Pure but for the time zone.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/client/common/tool_error.h"

namespace kafka {

// Knows quoted text and the letters yMdDFEuaHkKhmsSzZX. An IllegalArgumentException for others.
[[nodiscard]] ToolResult<std::string> format_date(std::string_view pattern, int64_t ms);

}  // namespace kafka
