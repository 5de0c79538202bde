// The special values that ListOffsets accepts in place of a timestamp.
#pragma once

#include <cstdint>

namespace kafka {

inline constexpr int64_t latest_offset = -1;
inline constexpr int64_t earliest_offset = -2;
inline constexpr int64_t max_timestamp_offset = -3;

}  // namespace kafka
