// KeyPartitions: how many partitions of each internal topic this broker spreads the keys over.
//
// A group, a transactional id or a share partition belongs to the partition that its hash selects
// (core/coordinator/partition_of_key.h), and its state is stored there. With another partition
// count, most keys select a partition that does not have their state. So a running broker keeps the
// count that it began with, as Apache Kafka does. If the topic grows, it logs what a restart will
// do.
//
// Note: notes/coordinators.md
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "protocol/uuid.h"

namespace kafka {

class MetadataImage;

class KeyPartitions {
 public:
  // Takes the counts from the image while the broker catches up. Once it is `serving`, it keeps
  // them.
  void note(const MetadataImage& image, bool serving);

  // Returns the partition count that this broker uses, or 0 if the topic does not exist.
  int32_t count(std::string_view internal_topic) const;
  // Returns the partition that stores `key`, or -1 if the topic does not exist.
  int32_t partition_of(std::string_view internal_topic, std::string_view key) const;

 private:
  struct Counts {
    Uuid topic_id;
    int32_t used = 0;
    int32_t existing = 0;
  };

  std::map<std::string_view, Counts> topics_;  // The key is the topic's name.
};

}  // namespace kafka
