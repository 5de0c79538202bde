// BuildWatch: notices that a started program is still being built. That happens in the sandbox, and
// if `run` calls a compiler or a package manager itself. The run's clock stands still meanwhile.
//
// Use it from one thread. It needs Linux's /proc.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/course/build_wait.h"

namespace kraftlab {

// Returns the name of the compiler or package manager that a process with these arguments is, or an
// empty string.
std::string build_tool_of(const std::vector<std::string>& arguments, bool has_children);

class BuildWatch {
 public:
  explicit BuildWatch(Announcer announce) : wait_(std::move(announce)) {}

  // Takes one measurement. `markers` identify the programs that have sent no request yet
  // (programs.h). `stalled_ms` comes from stall_watch.h. Fails when the building has taken too long.
  Result<> sample(const std::vector<std::string>& markers, int64_t now_ms, int64_t stalled_ms = 0);

  // Returns the time that building has taken, without the time that already counts as a stall.
  [[nodiscard]] int64_t paused_ms() const { return paused_ms_; }

 private:
  BuildWait wait_;
  std::string tool_;  // The tool that the latest search has found.
  int64_t searched_ms_ = 0;
  int64_t sampled_ms_ = 0;
  int64_t stalled_ms_ = 0;
  int64_t building_ms_ = 0;
  int64_t paused_ms_ = 0;
};

}  // namespace kraftlab
