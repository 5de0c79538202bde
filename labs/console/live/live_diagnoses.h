// LiveDiagnoses: the diagnoses of the live recording. The program kraftlab-diagnose finds them, so the
// console needs neither the memory nor the time. All browsers share one run of it.
//
// Thread: any but the server's.
#pragma once

#include <chrono>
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
  static constexpr int rest_factor = 4;  // so the program takes a fifth of a CPU at most

  std::mutex mutex_;
  json report_;
  std::chrono::steady_clock::time_point valid_until_;
};

}  // namespace kraftlab::console
