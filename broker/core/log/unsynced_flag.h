// UnsyncedFlag: whether a file or a directory has changes that no finished fsync covers.
//
// A flush runs on another thread, and a broker that stops may drop it. So a change stays unsynced
// until a flush that includes it has finished. A change made during that flush needs the next one.
#pragma once

#include <utility>

namespace kafka {

class UnsyncedFlag {
 public:
  bool is_set() const { return has_new_change_ || is_in_flush_; }

  // Notes a change that was made without an fsync.
  void set() { has_new_change_ = true; }
  // Notes a write that did its own fsync. What an unfinished flush has taken on stays unsynced.
  void clear_new_change() { has_new_change_ = false; }

  // Hands all unsynced changes to a new flush, and returns whether there are any.
  [[nodiscard]] bool begin_flush() {
    is_in_flush_ |= std::exchange(has_new_change_, false);
    return is_in_flush_;
  }
  // Call this only when the flush of the latest begin_flush() has succeeded.
  void finish_flush() { is_in_flush_ = false; }

 private:
  bool has_new_change_ = false;
  bool is_in_flush_ = false;
};

}  // namespace kafka
