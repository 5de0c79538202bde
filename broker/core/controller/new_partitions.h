// The Partition records of new partitions.
//
// The ISR consists of the live replicas, and the first of them leads. Each replica gets a log
// directory: the broker's only one, or the one with the fewest partitions. (Apache Kafka's
// controller lets a broker with several directories choose, and learns its choice later.)
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/core/controller/placement.h"
#include "protocol/cluster_records.h"
#include "protocol/result.h"

namespace kafka {

// Checks manually assigned replicas: registered brokers, none twice, as many as
// `replication_factor` if that is given, and at least one of them alive.
Result<> check_assignments(const std::vector<std::vector<int32_t>>& assignments,
                           size_t first_partition, std::optional<size_t> replication_factor,
                           const MetadataImage& image);

// The same for one partition whose brokers may all be dead, as in a reassignment.
Result<> check_replicas(const std::vector<int32_t>& replicas, const MetadataImage& image);

class NewPartitions {
 public:
  explicit NewPartitions(const MetadataImage& image) : image_(image) {}

  // Appends one record per assignment; the first partition is `first_partition`.
  void add(const Uuid& topic_id, int32_t first_partition,
           const std::vector<std::vector<int32_t>>& assignments,
           std::vector<MetadataRecord>& records);

  // The log directory for a new replica on this broker.
  Uuid directory_for(int32_t broker_id);

 private:
  void count_partitions();

  const MetadataImage& image_;
  std::map<Uuid, int64_t> partitions_in_;  // by directory; filled when a broker has several
  bool counted_ = false;
};

}  // namespace kafka
