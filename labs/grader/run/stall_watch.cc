#include "labs/grader/run/stall_watch.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <utility>

#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int64_t sample_interval_ms = 100;
constexpr int64_t search_interval_ms = 1'000;
constexpr int64_t long_stall_ms = 1'000;
constexpr int64_t recently_ms = 5'000;

fs::path folder_of(pid_t process) {
  return fs::path("/proc") / std::to_string(process);
}

// 'R' running, 'T' suspended, and so on; 0: it has ended.
char state_of(pid_t process) {
  const std::string line = read_file(folder_of(process) / "stat");
  const size_t name_end = line.rfind(") ");
  return name_end == std::string::npos ? '\0' : line[name_end + 2];
}

int64_t waited_ns_of(const fs::path& task) {
  int64_t ran_ns = 0;
  int64_t waited_ns = 0;
  std::istringstream(read_file(task / "schedstat")) >> ran_ns >> waited_ns;
  return waited_ns;
}

}  // namespace

// Of its threads, since the last call.
int64_t StallWatch::longest_wait_ms(pid_t process) {
  int64_t longest_ns = 0;
  std::error_code error;  // it may end meanwhile
  for (fs::directory_iterator task(folder_of(process) / "task", error), end; !error && task != end;
       task.increment(error)) {
    const int64_t waited_ns = waited_ns_of(task->path());
    int64_t& before_ns = waited_ns_.try_emplace(task->path(), waited_ns).first->second;
    longest_ns = std::max(longest_ns, waited_ns - std::exchange(before_ns, waited_ns));
  }
  return longest_ns / 1'000'000;
}

void StallWatch::sample(const std::vector<std::string>& markers, int64_t now_ms,
                        int64_t overslept_ms) {
  overslept_ms_ += overslept_ms;
  const int64_t passed_ms = now_ms - sampled_ms_;
  if (passed_ms < sample_interval_ms) {
    return;
  }
  if (markers != markers_ || now_ms >= next_search_ms_) {
    markers_ = markers;
    next_search_ms_ = now_ms + search_interval_ms;
    programs_.clear();
    std::ranges::transform(markers, std::back_inserter(programs_), processes_with);
  }
  bool is_suspended = false;
  std::vector<int64_t> waits_ms;  // of each program
  for (const std::vector<pid_t>& program : programs_) {
    int64_t& wait_ms = waits_ms.emplace_back();
    for (const pid_t process : program) {
      const char state = state_of(process);
      is_suspended = is_suspended || state == 'T';
      computed_ms_ = state == 'R' ? now_ms : computed_ms_;
      wait_ms = std::max(wait_ms, longest_wait_ms(process));
    }
  }
  int64_t lost_ms =
      std::max(std::exchange(overslept_ms_, 0), waits_ms.empty() ? 0 : std::ranges::min(waits_ms));
  const bool was_suspended = std::exchange(was_suspended_, is_suspended);
  lost_ms = is_suspended || was_suspended ? passed_ms : std::min(lost_ms, passed_ms);
  stalled_ms_ += lost_ms;
  unbroken_ms_ = lost_ms + (lost_ms == passed_ms ? unbroken_ms_ : 0);
  longest_ms_ = std::max(longest_ms_, unbroken_ms_);
  sampled_ms_ = now_ms;
}

int64_t StallWatch::stalled_ms() const {
  return std::min(stalled_ms_, sampled_ms_ * 5 / 6);
}

bool StallWatch::is_severe() const {
  return longest_ms_ >= long_stall_ms ||
         (stalled_ms_ >= 2 * long_stall_ms && stalled_ms_ * 3 >= sampled_ms_ * 2);
}

bool StallWatch::is_computing() const {
  return sampled_ms_ - computed_ms_ < recently_ms;
}

}  // namespace kraftlab
