// PositionCache: the positions of the last few appends in their segment file.
//
// A consumer at the end of the log asks for the offset that was the log end a moment ago. A
// follower asks for one close to it. Both are the first offset of a recent append. So the most
// frequent fetches need neither the index nor a walk over batch headers.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace kafka {

class PositionCache {
 public:
  static constexpr size_t places = 8;

  // `offset` is the first one of a batch at `position` of the segment.
  void add(int64_t offset, int64_t segment_base, int64_t position) {
    entries_[next_++ % places] = {offset, segment_base, position};
  }
  std::optional<int64_t> find(int64_t offset, int64_t segment_base) const {
    for (const Entry& entry : entries_) {
      if (entry.offset == offset && entry.segment_base == segment_base) {
        return entry.position;
      }
    }
    return std::nullopt;
  }

 private:
  struct Entry {
    int64_t offset = -1;
    int64_t segment_base = -1;
    int64_t position = 0;
  };
  std::array<Entry, places> entries_;
  size_t next_ = 0;
};

}  // namespace kafka
