// From the log to a member of a share group: reads the batches that have available records, and
// acquires these. The broker looks only at batch headers, so a member may receive more records than it
// has acquired. It skips the others.
//
// With share.isolation.level=read_committed the broker archives aborted records. In consumer groups
// the client has to drop them.
//
// Thread: the core thread. Note: notes/share_groups.md
#pragma once

#include <cstdint>

#include "broker/core/replica/partition.h"
#include "broker/core/share/share_partition.h"

namespace kafka {

// Where a group begins in a partition that it has never read: share.auto.offset.reset.
Result<int64_t> first_share_offset(Partition& partition, const DeliverySettings& settings,
                                   TimeMs now_ms);

// What a fetch may still read from all its partitions.
struct DeliveryBudget {
  int64_t bytes_left = 0;
  bool is_untouched = true;  // the first batch may have any size
};

// The batches in which `fetch` acquired records. An error of the log is returned only if there are none.
Result<Bytes> deliver(Partition& partition, SharePartition& share, Acquisition& fetch,
                      DeliveryBudget& budget, const DeliverySettings& settings);

// The bytes from the first available record on, at most `enough`: for fetch.min.bytes.
Result<int32_t> deliverable_bytes(Partition& partition, const SharePartition& share, int32_t enough,
                                  const DeliverySettings& settings);

}  // namespace kafka
