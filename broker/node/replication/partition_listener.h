// PartitionListener: is told which partitions this broker leads, follows or no longer has. The
// coordinators listen: each answers for the partitions of its internal topic that this broker leads.
//
// publisher.cc calls it when the metadata changes, and Node::tell_marker() at the end of a
// transaction. Thread: the core thread.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/core/coordinator/shard.h"
#include "broker/core/replica/partition.h"

namespace kafka {

class PartitionListener {
 public:
  virtual ~PartitionListener() = default;

  // The partition was opened, or its leader or leader epoch may have changed. It says its role.
  virtual void on_role(Partition& partition) = 0;
  // This broker no longer has a replica.
  virtual void on_removed(std::string_view topic, int32_t partition) = 0;
  // The high watermark or the leader epoch moved.
  virtual void on_moved(Partition& partition) = 0;
  virtual void on_topics_deleted(const std::vector<DeletedTopicId>& topics) = 0;
  // A marker that ends a producer's transaction was appended to a partition that this broker leads.
  // It counts once the high watermark has passed its offset.
  virtual void on_marker(Partition& partition, int64_t marker_offset, int64_t producer_id,
                         bool committed) = 0;
};

}  // namespace kafka
