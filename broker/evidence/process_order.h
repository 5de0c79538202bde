// The order in which processes were started, from their ids. The kernel counts ids up to pid_max and
// then begins again, so the highest id need not be the newest.
#pragma once

#include <sys/types.h>

#include <algorithm>
#include <functional>
#include <vector>

namespace kafka::evidence {

// Sorts process ids from the newest to the oldest. `last` is the id that the kernel assigned last.
inline std::vector<pid_t> newest_first(std::vector<pid_t> processes, pid_t last) {
  std::ranges::sort(processes, std::greater());
  std::ranges::rotate(processes, std::ranges::lower_bound(processes, last, std::greater()));
  return processes;
}

}  // namespace kafka::evidence
