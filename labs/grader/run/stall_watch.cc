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

// Returns the state letter of a process or thread in /proc, such as 'R' (running) or 'T'
// (suspended), or 0 if it has ended.
char state_of(const fs::path& folder) {
  const std::string line = read_file(folder / "stat");
  const size_t name_end = line.rfind(") ");
  return name_end == std::string::npos ? '\0' : line[name_end + 2];
}

std::vector<fs::path> threads_of(const std::vector<pid_t>& processes) {
  std::vector<fs::path> threads;
  for (const pid_t process : processes) {
    std::error_code error;  // The process may exit while its threads are listed.
    for (fs::directory_iterator task(folder_of(process) / "task", error), end;
         !error && task != end; task.increment(error)) {
      threads.push_back(task->path());
    }
  }
  return threads;
}

}  // namespace

// Returns how long the thread has waited for a processor since the last call. The kernel counts a
// wait only when it is over, so a thread that stays ready without running counts as waiting for all
// of `passed_ms`.
int64_t StallWatch::wait_ms(const fs::path& thread, int64_t passed_ms) {
  ThreadTimes now;
  std::istringstream(read_file(thread / "schedstat")) >> now.ran_ns >> now.waited_ns;
  const ThreadTimes before = threads_.try_emplace(thread, now).first->second;
  now.is_ready = now.ran_ns == before.ran_ns && now.ran_ns > 0 && state_of(thread) == 'R';
  threads_[thread] = now;
  return now.is_ready && before.is_ready ? passed_ms
                                         : (now.waited_ns - before.waited_ns) / 1'000'000;
}

void StallWatch::search(const std::vector<std::string>& markers) {
  markers_ = markers;
  programs_.clear();
  std::ranges::transform(markers, std::back_inserter(programs_), processes_with);
  std::istringstream children(read_file("/proc/thread-self/children"));
  servers_.assign(std::istream_iterator<pid_t>(children), {});
  for (const std::vector<pid_t>& program : programs_) {
    std::erase_if(servers_, [&](pid_t child) { return std::ranges::count(program, child) > 0; });
  }
}

void StallWatch::sample(const std::vector<std::string>& markers, int64_t now_ms,
                        int64_t overslept_ms) {
  overslept_ms_ += overslept_ms;
  const int64_t passed_ms = now_ms - sampled_ms_;
  if (passed_ms < sample_interval_ms) {
    return;
  }
  if (markers != markers_ || now_ms >= next_search_ms_) {
    next_search_ms_ = now_ms + search_interval_ms;
    search(markers);
  }
  bool is_suspended = false;
  std::vector<int64_t> waits_ms;  // Each program's longest wait for a processor.
  for (const std::vector<pid_t>& program : programs_) {
    int64_t& waited_ms = waits_ms.emplace_back();
    // All threads are examined, because a JVM's first thread only waits for the others.
    for (const fs::path& thread : threads_of(program)) {
      const char state = state_of(thread);
      is_suspended = is_suspended || state == 'T';
      computed_ms_ = state == 'R' ? now_ms : computed_ms_;
      waited_ms = std::max(waited_ms, wait_ms(thread, passed_ms));
    }
  }
  int64_t lost_ms =
      std::max(std::exchange(overslept_ms_, 0), waits_ms.empty() ? 0 : std::ranges::min(waits_ms));
  // Only a server's main thread counts, because others have a low priority on purpose.
  for (const pid_t server : servers_) {
    lost_ms = std::max(lost_ms, wait_ms(folder_of(server), passed_ms));
  }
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
