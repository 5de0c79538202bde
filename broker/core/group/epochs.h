// Epochs, as every HeartbeatGroup (any_group.h) uses them.
#pragma once

#include <cstdint>

namespace kafka {

// Member epochs with a meaning of their own in a heartbeat.
inline constexpr int32_t joining_epoch = 0;
inline constexpr int32_t leaving_epoch = -1;
inline constexpr int32_t static_leaving_epoch = -2;  // it will be back within the session timeout

// May a group whose last target assignment dates from `last_ms` begin a new assignment epoch? A wall
// clock that was set back must not hold the group up.
inline bool assignment_interval_is_over(int64_t last_ms, int32_t interval_ms, int64_t wall_ms) {
  return last_ms == 0 || wall_ms >= last_ms + interval_ms || wall_ms < last_ms;
}

}  // namespace kafka
