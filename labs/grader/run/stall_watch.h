// StallWatch: measures how long the programs of a run could not run, through no fault of theirs.
// That is the case while one of them or the grader is suspended, and while all of them, or a
// broker, wait for a processor.
//
// Use it from one thread. It needs Linux's /proc.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace kraftlab {

class StallWatch {
 public:
  // Takes one measurement. `markers` are the environment entries that identify the programs that
  // should be running (programs.h). `overslept_ms` is by how much the grader's own last wait took
  // too long.
  void sample(const std::vector<std::string>& markers, int64_t now_ms, int64_t overslept_ms);

  // Returns the total stalled time, capped at five sixths of the run, so that a program that stays
  // suspended still gets a verdict.
  [[nodiscard]] int64_t stalled_ms() const;
  // Returns whether the programs were stalled for most of the run, or for a whole second at a time.
  [[nodiscard]] bool is_severe() const;
  // Returns whether a program has used a processor in the last seconds, as a compiler does.
  [[nodiscard]] bool is_computing() const;

 private:
  struct ThreadTimes {
    int64_t ran_ns = 0;
    int64_t waited_ns = 0;  // How long the thread has waited for a processor.
    bool is_ready = false;
  };

  void search(const std::vector<std::string>& markers);
  int64_t wait_ms(const std::filesystem::path& thread, int64_t passed_ms);

  std::vector<std::string> markers_;
  std::vector<std::vector<pid_t>> programs_;  // The process ids of each program.
  std::vector<pid_t> servers_;                // the grader's other children: brokers, a database
  int64_t next_search_ms_ = 0;
  std::map<std::string, ThreadTimes> threads_;
  bool was_suspended_ = false;
  int64_t overslept_ms_ = 0;  // The grader's own delays since the last sample.
  int64_t sampled_ms_ = 0;
  int64_t computed_ms_ = 0;
  int64_t stalled_ms_ = 0;
  int64_t unbroken_ms_ = 0;  // The length of the current stall.
  int64_t longest_ms_ = 0;
};

}  // namespace kraftlab
