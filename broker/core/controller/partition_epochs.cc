// Makes all nodes agree on the partition epochs while a cluster is upgraded from release 0.10.
//
// Each node counts a partition's epoch itself. Up to 0.10, it did not count ClearElr. So a node that
// runs 0.10, or starts from a snapshot of 0.10, can have a lower epoch than one that replays the log.
// If one of them leads and the other is the controller, every AlterPartition is refused.
//
// A Partition record states the epoch. While a node from before Kafka 4.4 is registered, the
// controller writes one for each partition: when it becomes active, and after each ClearElr.
// Apache Kafka 4.3 registers the same features as 0.10. The records do it no harm.
#include <algorithm>
#include <utility>

#include "broker/core/controller/controller.h"
#include "broker/core/controller/features.h"
#include "broker/core/controller/image_records.h"

namespace kafka {
namespace {

// A replica ignores an epoch below its own, so the stated epoch must pass every node's count. That
// count is ahead by at most the number of times that the partition's ELR was cleared.
constexpr int32_t restated_epoch_step = 1000;

bool has_node_before_4_4(const auto& nodes) {
  return std::ranges::any_of(nodes, [](const auto& entry) {
    return std::ranges::any_of(entry.second.features, [](const SupportedFeature& feature) {
      return feature.name == metadata_version_feature &&
             feature.max_version <= metadata_version::cordoned_dirs;
    });
  });
}

}  // namespace

bool Controller::epochs_may_differ() const {
  return state_.metadata_version() >= metadata_version::elr &&
         (has_node_before_4_4(state_.brokers()) || has_node_before_4_4(state_.controllers()));
}

RecordBatches Controller::decide_restate_epochs() const {
  RecordBatches batches;
  if (!epochs_may_differ()) {
    return batches;
  }
  for (const auto& [name, topic] : state_.topics()) {
    for (size_t i = 0; i < topic.partitions.size(); ++i) {
      const PartitionImage& partition = topic.partitions[i];
      // A partition that never changed never had an ELR.
      if (partition.exists() && partition.partition_epoch > 0) {
        PartitionRecord record = record_of_partition(topic.id, static_cast<int32_t>(i), partition);
        record.partition_epoch += restated_epoch_step;
        add_record(batches, std::move(record));
      }
    }
  }
  return batches;
}

}  // namespace kafka
