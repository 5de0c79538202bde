// Measures this process's CPU time, memory and file descriptors.
#pragma once

#include <cstdint>
#include <optional>

namespace kafka {

// A value is absent if /proc does not provide it.
struct ProcessUsage {
  double cpu_seconds = 0;  // The user and system time of all threads.
  std::optional<int64_t> resident_bytes;
  std::optional<int64_t> open_descriptors;
};

ProcessUsage process_usage();

}  // namespace kafka
