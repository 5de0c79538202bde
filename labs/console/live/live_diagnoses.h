// LiveDiagnoses: the diagnoses of the live recording. The program kraftlab-diagnose finds them, so the
// console needs neither the memory nor the time. All browsers share one run of it.
//
// Thread: any but the server's.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>

#include "labs/console/server/http.h"

namespace kraftlab::console {

class LiveDiagnoses {
 public:
  json report(const std::filesystem::path& live, const std::string& bootstrap,
              const std::filesystem::path& command_config);

 private:
  using Clock = std::chrono::steady_clock;

  Clock::duration rest(bool has_grown) const;

  std::mutex mutex_;
  json report_;
  uintmax_t recorded_bytes_ = 0;
  Clock::duration run_time_{};
  Clock::time_point examined_;  // When kraftlab-diagnose last ended.
  Clock::time_point grown_;     // When a run last found that the recording had changed.
  Clock::time_point changed_;   // when a run last found different diagnoses
};

}  // namespace kraftlab::console
