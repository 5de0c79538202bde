// A time in the user's time zone, for fmt's {:%H:%M}.
#pragma once

#include <ctime>

namespace kraftlab {

// Converts to local time. All fields are zero for a time that the calendar cannot hold.
inline std::tm local_time(std::time_t seconds) {
  std::tm time{};
  return localtime_r(&seconds, &time) != nullptr ? time : std::tm{};
}

}  // namespace kraftlab
