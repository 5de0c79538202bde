// Renaming and removing on a drive that refuses both while a file is open, as a Windows drive does.
//
// The core closes its Files first. But an unsent response, an fsync on the disk thread and a step
// of compaction have their own descriptors, and a slow client can hold one indefinitely. So after a
// refusal, these descriptors are closed for a second attempt. Each one is then opened again under
// the same number, and its owner notices nothing.
//
//   fd 17 -> /data/t-0/0.log      fd 17 -> an empty file in memory      fd 17 -> /data/t-0.x-delete/0.log
//                                            rename()
//
// A removed file cannot be opened again, so its descriptor keeps the empty file. A response that
// still needed its bytes closes its connection, and the client fetches again.
//
// If the first attempt succeeds, no descriptor is touched.
#pragma once

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <functional>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "broker/base/text.h"

namespace kafka {

namespace busy_paths_detail {

// The process has one table of descriptors, so it has one mutex.
inline std::shared_mutex& descriptors_mutex() {
  static std::shared_mutex mutex;
  return mutex;
}

// Whether an errno may be caused by an open file. ENOTEMPTY counts, because a removed file that is
// still open can keep its directory from being empty.
inline bool may_mean_busy(int error) {
  return error == EACCES || error == EPERM || error == EBUSY || error == ENOTEMPTY;
}

struct OpenPath {
  int fd = -1;
  int flags = 0;
  std::string rest;  // The part of the file's path after the path that is renamed or removed.
  bool is_removed = false;
};

// Returns this process's descriptors for `path` and for the files below it.
inline std::vector<OpenPath> descriptors_below(const std::string& path) {
  constexpr std::string_view removed_mark = " (deleted)";
  std::vector<OpenPath> found;
  std::error_code error;
  const std::string root = std::filesystem::canonical(path, error).string();
  if (error) {
    return found;
  }
  for (std::filesystem::directory_iterator entry("/proc/self/fd", error), end;
       !error && entry != end; entry.increment(error)) {
    std::error_code was_closed;
    const std::string target = std::filesystem::read_symlink(entry->path(), was_closed).string();
    const auto fd = parse_number<int>(entry->path().filename().string());
    if (fd && (target == root || target.starts_with(root + "/"))) {
      found.push_back({*fd, ::fcntl(*fd, F_GETFL) & (O_ACCMODE | O_PATH),
                       target.substr(root.size()), target.ends_with(removed_mark)});
    }
  }
  return found;
}

// Moves the new descriptor `opened` to the number `fd`, which closes the file that `fd` had.
inline bool move_descriptor(int opened, int fd) {
  if (opened < 0) {
    return false;
  }
  const bool moved = ::dup3(opened, fd, O_CLOEXEC) == fd;
  ::close(opened);
  return moved;
}

}  // namespace busy_paths_detail

// A thread other than the core thread holds this while it opens, uses or closes a file's descriptor.
[[nodiscard]] inline std::shared_lock<std::shared_mutex> lock_descriptors() {
  return std::shared_lock(busy_paths_detail::descriptors_mutex());
}

// Calls `change`, which renames `from` to `to`, or removes `from` if `to` is empty. Like a system
// call, `change` returns 0 or sets errno. Returns 0, or the number of the error.
[[nodiscard]] inline int change_busy_path(const std::string& from, const std::string& to,
                                          const std::function<int()>& change) {
  using namespace busy_paths_detail;
  const auto attempt = [&] { return change() == 0 ? 0 : errno; };
  if (const int error = attempt(); !may_mean_busy(error)) {
    return error;
  }
  const std::unique_lock lock(descriptors_mutex());
  std::vector<OpenPath> closed;
  for (OpenPath& open : descriptors_below(from)) {
    if (move_descriptor(::memfd_create("closed", MFD_CLOEXEC), open.fd)) {
      closed.push_back(std::move(open));
    }
  }
  int error = attempt();
  const std::string& root = error == 0 ? to : from;
  for (const OpenPath& open : closed) {
    if (!root.empty() && !open.is_removed &&
        !move_descriptor(::open((root + open.rest).c_str(), open.flags | O_CLOEXEC), open.fd)) {
      // Report a disk failure, because an fsync of the empty placeholder would falsely succeed.
      error = EIO;
    }
  }
  return error;
}

}  // namespace kafka
