// DescriptorBudget: divides the process's file descriptors (ulimit -n) between sockets and files.
//
//   |  clients' sockets -->                        <-- files  |  reserve  |
//
// Sockets and files share one pool. Files get at most half of the limit, and yield to sockets: a
// cached descriptor is closed, and opened again at its next use. A descriptor that is lent to a
// response or an fsync cannot be closed, so it is lent only if make_room_for_files() succeeds.
//
// No client can take the reserve. It is for what the node cannot do without: the metadata log and
// any other file that is open for a moment, the listeners, and the connections between nodes.
//
// Thread: the core thread; on_file_opened() and on_file_closed() on any.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <functional>
#include <utility>

namespace kafka {

class DescriptorBudget {
 public:
  // The reserve is an eighth of the limit, but at least this many if the limit allows it.
  static constexpr size_t reserve_min = 64;

  explicit DescriptorBudget(size_t limit)
      : limit_(limit), shared_(limit - std::max(limit / 8, std::min(reserve_min, limit / 2))) {}

  size_t limit() const { return limit_; }

  void on_file_opened() { ++files_; }
  void on_file_closed() { --files_; }
  void set_sockets(size_t count) { sockets_ = count; }
  // `close_one` closes one cached descriptor, and returns false if it can close no more.
  void set_cache(std::function<bool()> close_one) { close_cached_ = std::move(close_one); }

  // Closes cached descriptors as needed, and returns whether the files then fit within their share.
  bool make_room_for_files() {
    const size_t share = std::min(limit_ / 2, shared_ - std::min(sockets_, shared_));
    return shrink_files_to(share) && share > 0;
  }
  // Makes room for one more socket, and returns whether it fits. Connections between nodes may also
  // use a quarter of the reserve.
  bool make_room_for_socket(bool between_nodes) {
    const size_t room = shared_ + (between_nodes ? (limit_ - shared_) / 4 : 0);
    return sockets_ < room && shrink_files_to(room - sockets_ - 1);
  }

 private:
  bool shrink_files_to(size_t count) {
    while (files_ > count && close_cached_ && close_cached_()) {
    }
    return files_ <= count;
  }

  size_t limit_;
  size_t shared_;
  size_t sockets_ = 0;
  std::atomic<size_t> files_ = 0;
  std::function<bool()> close_cached_;
};

}  // namespace kafka
