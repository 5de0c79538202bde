// Pace: how long a producer waits so that it sends so many records a second, and not more.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/client/common/console.h"
#include "broker/client/common/stop_signal.h"
#include "broker/client/worker.h"

namespace kafka {

class Pace {
 public:
  // Below 0: as fast as it goes. 0: never anything.
  Pace(double records_per_second, int64_t start_ms)
      : records_per_second_(records_per_second), start_ms_(start_ms) {}

  // Before the next record, after `sent` ones.
  [[nodiscard]] int64_t wait_ms(int64_t sent, int64_t now_ms) const {
    if (records_per_second_ < 0) {
      return 0;
    }
    const double due_ms = static_cast<double>(sent) * 1000.0 / records_per_second_;
    const double left_ms = due_ms - static_cast<double>(now_ms - start_ms_);
    return static_cast<int64_t>(std::clamp(left_ms, 0.0, static_cast<double>(INT32_MAX)));
  }

  // A stop signal ends the wait.
  void wait(int64_t sent) const {
    if (const int64_t left_ms = wait_ms(sent, steady_clock_ms()); left_ms > 0) {
      pollfd stop{stop_descriptor(), POLLIN, 0};
      poll_until({&stop, 1}, steady_clock_ms() + left_ms);
    }
  }

 private:
  double records_per_second_;
  int64_t start_ms_;
};

}  // namespace kafka
