// StallWatch: for how long the programs of a run could not run, through no fault of theirs. Somebody
// had suspended one of them or the grader, or they all waited for a processor.
//
// Thread: one. Linux (/proc).
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace kraftlab {

class StallWatch {
 public:
  // `markers` are variables of the programs that should be running (programs.h). `overslept_ms` is by
  // how much the grader's own last wait took too long.
  void sample(const std::vector<std::string>& markers, int64_t now_ms, int64_t overslept_ms);

  // At most five sixths of the time, so that a program that stays suspended gets a verdict.
  [[nodiscard]] int64_t stalled_ms() const;
  // For most of the run, or for a whole second at a time.
  [[nodiscard]] bool is_severe() const;
  // A program has used a processor in the last seconds, as a compiler does.
  [[nodiscard]] bool is_computing() const;

 private:
  int64_t longest_wait_ms(pid_t process);

  std::vector<std::string> markers_;
  std::vector<std::vector<pid_t>> programs_;  // the processes of each
  int64_t next_search_ms_ = 0;
  std::map<std::string, int64_t> waited_ns_;  // for a processor, by thread
  bool was_suspended_ = false;
  int64_t overslept_ms_ = 0;  // since the last sample
  int64_t sampled_ms_ = 0;
  int64_t computed_ms_ = 0;
  int64_t stalled_ms_ = 0;
  int64_t unbroken_ms_ = 0;  // of the stall that goes on
  int64_t longest_ms_ = 0;
};

}  // namespace kraftlab
