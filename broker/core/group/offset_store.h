// OffsetStore: the committed offsets of the groups in one partition of __consumer_offsets.
//
// A plain map that only applied records change; it decides nothing. An entry is the value of its
// record: offset, leader epoch, metadata, commit time, the topic's id.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocol/offset_records.h"

namespace kafka {

using CommittedOffset = OffsetCommitValue;

int64_t held_by(const CommittedOffset& offset);  // bytes

class OffsetStore {
 public:
  using Partitions = std::map<int32_t, CommittedOffset>;
  using Topics = std::map<std::string, Partitions, std::less<>>;
  using Groups = std::map<std::string, Topics, std::less<>>;

  // Both return the change in the memory of the group's offsets, in bytes.
  int64_t put(const OffsetCommitKey& key, CommittedOffset value);
  int64_t remove(const OffsetCommitKey& key);

  // Null when there is none.
  const CommittedOffset* find(std::string_view group, std::string_view topic,
                              int32_t partition) const;
  const Topics& of(std::string_view group) const;
  const Groups& all() const { return groups_; }
  size_t size() const { return size_; }
  int64_t bytes_of(std::string_view group) const;

 private:
  Groups groups_;
  size_t size_ = 0;
};

}  // namespace kafka
