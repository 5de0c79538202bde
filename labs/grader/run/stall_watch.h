// StallWatch: for how long the programs of a run could not run, through no fault of theirs. Somebody
// had suspended one of them or the grader, they all waited for a processor, or a broker did.
//
// Thread: one. Linux (/proc).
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
  struct ThreadTimes {
    int64_t ran_ns = 0;
    int64_t waited_ns = 0;  // for a processor
    bool is_ready = false;
  };

  void search(const std::vector<std::string>& markers);
  int64_t wait_ms(const std::filesystem::path& thread, int64_t passed_ms);

  std::vector<std::string> markers_;
  std::vector<std::vector<pid_t>> programs_;  // the processes of each
  std::vector<pid_t> servers_;                // the grader's other children: brokers, a database
  int64_t next_search_ms_ = 0;
  std::map<std::string, ThreadTimes> threads_;
  bool was_suspended_ = false;
  int64_t overslept_ms_ = 0;  // since the last sample
  int64_t sampled_ms_ = 0;
  int64_t computed_ms_ = 0;
  int64_t stalled_ms_ = 0;
  int64_t unbroken_ms_ = 0;  // of the stall that goes on
  int64_t longest_ms_ = 0;
};

}  // namespace kraftlab
