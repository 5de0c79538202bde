// KeyPartitions: how many partitions of each internal topic this broker spreads the keys over.
//
// A group, a transactional id or a share partition belongs to the partition that its hash selects
// (core/coordinator/partition_of_key.h), and its state is stored there. With another partition count
// most keys select another partition, where nothing is known of them. So a running broker keeps the
// count that it began with, as Apache Kafka does. If the topic grows, it logs what a restart will do.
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
  // Until it is `serving`, the broker catches up with the metadata, and the counts follow the image.
  void note(const MetadataImage& image, bool serving);

  // 0: the topic does not exist.
  int32_t count(std::string_view internal_topic) const;
  // -1: the topic does not exist.
  int32_t partition_of(std::string_view internal_topic, std::string_view key) const;

 private:
  struct Counts {
    Uuid topic_id;
    int32_t used = 0;
    int32_t existing = 0;
  };

  std::map<std::string_view, Counts> topics_;  // by name
};

}  // namespace kafka
