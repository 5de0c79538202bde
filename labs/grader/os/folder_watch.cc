#include "labs/grader/os/folder_watch.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>

namespace kraftlab {

namespace fs = std::filesystem;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

Result<std::unique_ptr<FolderWatch>> FolderWatch::start(const fs::path& folder) {
  const fs::path whole = fs::absolute(folder).lexically_normal();
  const int fd = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
  std::unique_ptr<FolderWatch> watch(new FolderWatch(fd, whole));
  watch->parent_ = inotify_add_watch(fd, whole.parent_path().c_str(), IN_CREATE | IN_MOVED_TO);
  watch->watch_folder();
  if (watch->parent_ < 0 || watch->watched_ < 0) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       fmt::format("{} cannot be watched", whole.string()));
  }
  return watch;
}

FolderWatch::~FolderWatch() {
  close(fd_);
}

void FolderWatch::watch_folder() {
  if (watched_ >= 0) {
    inotify_rm_watch(fd_, watched_);
  }
  watched_ = inotify_add_watch(fd_, folder_.c_str(), IN_CLOSE_WRITE | IN_MOVED_TO | IN_DELETE);
}

bool FolderWatch::take_events() {
  alignas(inotify_event) char events[4096];
  bool changed = false;
  bool is_new = false;
  for (ssize_t size = 0; (size = read(fd_, events, sizeof events)) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto* event = reinterpret_cast<const inotify_event*>(events + at);
      at += static_cast<ssize_t>(sizeof(inotify_event) + event->len);
      const bool is_folder =
          event->wd == parent_ && event->len > 0 && folder_.filename() == event->name;
      is_new = is_new || is_folder;
      changed = changed || is_folder || (event->wd == watched_ && (event->mask & IN_IGNORED) == 0);
    }
  }
  if (is_new) {
    watch_folder();
  }
  return changed;
}

bool FolderWatch::wait_ms(int timeout_ms) {
  const auto deadline = steady_clock::now() + milliseconds(timeout_ms);
  while (true) {
    const auto left = std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now());
    pollfd ready{.fd = fd_, .events = POLLIN, .revents = 0};
    const int wait = timeout_ms < 0 ? -1 : static_cast<int>(std::max<int64_t>(left.count(), 0));
    if (poll(&ready, 1, wait) == 0) {
      return false;
    }
    if (take_events()) {
      return true;
    }
  }
}

}  // namespace kraftlab
