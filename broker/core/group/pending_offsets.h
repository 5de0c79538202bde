// PendingOffsets: the offsets that open transactions commit to groups. An offset takes effect at
// its transaction's commit marker, unless a newer one was committed in the meantime:
//
//    offset of partition t-0 in the log                      what the group has read
//      10: 5, in a transaction of producer 7                 nothing yet, and t-0 is unstable
//      11: 9, a plain commit                                 9
//      12: the commit marker of producer 7                   9: the offset 5 is older
//
// A plain map that only applied records change, like OffsetStore.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "broker/core/group/offset_store.h"

namespace kafka {

class PendingOffsets {
 public:
  // put() and remove() return the change in the memory of the key's group, in bytes.
  int64_t put(int64_t producer_id, const OffsetCommitKey& key, CommittedOffset value);
  // The offset was deleted, for open transactions, too.
  int64_t remove(const OffsetCommitKey& key);
  // An offset was committed that is newer than all pending ones of its key.
  void outdate(const OffsetCommitKey& key);

  struct Ended {
    OffsetCommitKey key;
    CommittedOffset value;
    bool counts = false;  // committed, and nothing newer was
    int64_t growth = 0;   // of the group's bytes
  };
  std::vector<Ended> end_transaction(int64_t producer_id, bool committed);

  bool contains(std::string_view group, std::string_view topic, int32_t partition) const;
  std::vector<OffsetCommitKey> of(std::string_view group) const;
  using Visit = std::function<void(const OffsetCommitKey&, const CommittedOffset&)>;
  void for_each(const Visit& visit) const;
  int64_t bytes_of(std::string_view group) const;

 private:
  using Names = std::tuple<std::string_view, std::string_view, int32_t>;
  struct ByNames {
    using is_transparent = void;
    static Names names(const Names& names) { return names; }
    static Names names(const OffsetCommitKey& key) { return {key.group, key.topic, key.partition}; }
    bool operator()(const auto& a, const auto& b) const { return names(a) < names(b); }
  };
  struct Pending {
    int64_t producer_id;
    CommittedOffset value;
    bool outdated = false;
  };
  using Offsets = std::map<OffsetCommitKey, std::vector<Pending>, ByNames>;  // each in log order

  Offsets::const_iterator begin_of(std::string_view group) const;

  Offsets offsets_;
  std::map<int64_t, std::set<OffsetCommitKey, ByNames>> by_producer_;
};

}  // namespace kafka
