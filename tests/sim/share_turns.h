// ShareTurns: the rule "partitions take turns" for one share session. While a partition has an
// available record, the session gets fewer deliveries without it than it has partitions.
//
// A member cannot see what is available, but it can tell afterwards. It may receive a batch, and
// acquire only a part. If it later gets the next record of that batch with the delivery count 1, from
// the same leader, then that record was available all the time. So the rule misses a partition that
// starves from the start, or between two batches. share_turns_test.cc arranges what it can see.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "tests/sim/share_history.h"

namespace kafka::sim {

class ShareTurns {
 public:
  // Call it for each response that has records, before the other functions.
  void begin_delivery(size_t partitions) {
    deliveries_ += 1;
    partitions_max_ = std::max(partitions_max_, partitions);
  }

  // The response has this record, but the member has not acquired it.
  void left_over(int32_t partition, int64_t offset, int32_t leader_epoch) {
    waiting_[partition] = {offset, leader_epoch, deliveries_};
  }

  // The partition has returned an error, or has left the session.
  void forget(int32_t partition) { waiting_.erase(partition); }

  // Returns for how many deliveries the record has surely waited, with this one; 0 if that is unknown.
  size_t delivered(const ShareHistory::Delivery& delivery) {
    const auto found = waiting_.extract(delivery.partition);
    if (!found || delivery.count != 1 || delivery.leader_epoch < 0) {
      return 0;
    }
    const Waiting& since = found.mapped();
    if (since.offset != delivery.offset || since.leader_epoch != delivery.leader_epoch) {
      return 0;
    }
    const size_t waited = deliveries_ - since.delivery;
    if (waited > partitions_max_) {
      throw Violation("partitions take turns",
                      "offset " + std::to_string(delivery.offset) + " of partition " +
                          std::to_string(delivery.partition) + " has waited for " +
                          std::to_string(waited) + " deliveries");
    }
    return waited;
  }

 private:
  struct Waiting {
    int64_t offset = 0;
    int32_t leader_epoch = -1;
    size_t delivery = 0;
  };

  size_t deliveries_ = 0;
  size_t partitions_max_ = 0;
  std::map<int32_t, Waiting> waiting_;
};

}  // namespace kafka::sim
