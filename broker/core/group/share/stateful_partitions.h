// Which partitions of a share group have delivery state at a share coordinator.
//
//   initializing   the group coordinator has asked for it, or will
//   initialized    it exists; only these partitions are assigned to members
//   deleting       an administrator deleted the topic's offsets, and some state may remain
//
// The group coordinator stores its intention before it asks a share coordinator. So its successor knows
// of all state that may exist.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/controller/image.h"
#include "broker/core/group/consumer/partitions.h"
#include "broker/core/group/records.h"

namespace kafka {

// What the group coordinator asks of the share coordinators. The node sends it, and fills in the outcome.
struct ShareStateChange {
  struct Item {
    int64_t start_offset = no_offset;
    ErrorCode error = ErrorCode::None;
  };

  std::string group_id;
  bool deletes = false;  // otherwise it initializes
  int32_t state_epoch = 0;
  bool blocks_group = false;  // an administrator waits for it, and so do all requests to the group
  std::map<TopicIdPartition, Item> items = {};
  bool is_over = false;

  void add_all_of(const TopicImage& topic);
  ErrorCode first_error_of(const Uuid& topic) const;
};

struct StatefulPartitions {
  PartitionSet initializing;
  PartitionSet initialized;
  std::set<Uuid> deleting;

  static StatefulPartitions of(const ShareGroupStatePartitionMetadataValue& value);
  // It leaves out deleted topics: the share coordinators drop their state without being asked.
  SharePartitionsRecord record(const std::string& group_id, const MetadataImage& image) const;

  void begin(const ShareStateChange& change);
  void complete(const ShareStateChange& change);  // as far as it succeeded
  bool has(const Uuid& topic) const;
  std::vector<const TopicImage*> topics(const MetadataImage& image) const;

  friend bool operator==(const StatefulPartitions&, const StatefulPartitions&) = default;
};

}  // namespace kafka
