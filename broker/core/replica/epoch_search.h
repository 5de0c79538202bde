// EpochSearch: a follower asks its leader where the leader epochs began.
//
//   leader's log    | 0 .. 9: epoch 1 | (10 .. 19: epoch 2) (20 .. 24: epoch 3) | 25 ..: epoch 3
//                                       removed by compaction
//
// A follower usually learns epochs from the batches that it fetches. Here it would miss epoch 2, and
// take offsets 10 to 24 for a part of epoch 1. As a leader it would then let a replica keep records
// of epoch 1 that were never committed. (Apache Kafka's followers have that fault.)
//
// OffsetForLeaderEpoch says where an epoch ended, which is where the next one began. So the search
// goes backward from the current epoch, one request for each, until it reaches the follower's log.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/log/epochs.h"

namespace kafka {

class EpochSearch {
 public:
  explicit EpochSearch(int32_t leader_epoch) { continue_with(leader_epoch); }

  // Whether the epochs from this offset on are known, as far as the leader knows them.
  bool reaches(int64_t offset) const;
  int32_t epoch_to_ask() const { return epoch_ - 1; }
  void take(const OffsetAndEpoch& answer);

  Epochs epochs() const;

 private:
  void continue_with(int32_t epoch);

  // The epoch whose start offset is needed next, or no_epoch when the search is over.
  int32_t epoch_ = no_epoch;
  std::vector<EpochStart> found_;  // The epoch starts found so far, newest first.
};

}  // namespace kafka
