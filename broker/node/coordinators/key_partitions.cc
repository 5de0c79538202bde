#include "broker/node/coordinators/key_partitions.h"

#include <array>

#include "broker/base/types.h"
#include "broker/core/controller/image.h"
#include "broker/core/coordinator/partition_of_key.h"
#include "broker/io/log_format.h"

namespace kafka {

namespace {

struct KeyedTopic {
  std::string_view name;
  std::string_view logger;
  std::string_view loss;  // What a restart with another partition count loses, for the warning.
};

constexpr std::array<KeyedTopic, 3> keyed_topics = {{
    {offsets_topic, "org.apache.kafka.coordinator.group.GroupCoordinatorService",
     "most groups lose their committed offsets, and their consumers start from auto.offset.reset. "
     "Save the offsets first: kafka-consumer-groups.sh --describe --all-groups"},
    {transactions_topic, "kafka.coordinator.transaction.TransactionStateManager",
     "most transactional ids get a new producer id, and their earlier producers are not fenced. "
     "Stop the transactional producers first"},
    {share_state_topic, "org.apache.kafka.coordinator.share.ShareCoordinatorService",
     "most share groups lose their start offsets and delivery counts. Save the offsets first: "
     "kafka-share-groups.sh --describe --all-groups"},
}};

}  // namespace

void KeyPartitions::note(const MetadataImage& image, bool serving) {
  for (const KeyedTopic& keyed : keyed_topics) {
    const TopicImage* topic = image.topic(keyed.name);
    if (topic == nullptr) {
      topics_.erase(keyed.name);
      continue;
    }
    const auto existing = static_cast<int32_t>(topic->partitions.size());
    Counts& counts = topics_[keyed.name];
    if (!serving || counts.topic_id != topic->id) {
      counts = {.topic_id = topic->id, .used = existing, .existing = existing};
    } else if (counts.existing != existing) {
      counts.existing = existing;
      log_warn(keyed.logger,
               "{} has grown to {} partitions. This broker uses only the first {} until it "
               "restarts. After the restart, {}.",
               keyed.name, existing, counts.used, keyed.loss);
    }
  }
}

int32_t KeyPartitions::count(std::string_view internal_topic) const {
  const auto found = topics_.find(internal_topic);
  return found == topics_.end() ? 0 : found->second.used;
}

int32_t KeyPartitions::partition_of(std::string_view internal_topic, std::string_view key) const {
  const int32_t partitions = count(internal_topic);
  return partitions == 0 ? -1 : partition_of_key(key, partitions);
}

}  // namespace kafka
