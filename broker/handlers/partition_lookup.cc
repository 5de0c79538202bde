#include "broker/handlers/partition_lookup.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "broker/base/types.h"
#include "broker/node/storage/storage.h"

namespace kafka {

namespace {

Result<Partition*> usable(Partition& partition) {
  if (partition.log().broken()) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("the disk failed under {}", to_string(partition.name())));
  }
  return &partition;
}

// No replica here: is the partition elsewhere, in a directory that is offline, or nowhere?
Result<Partition*> missing(Node& node, const TopicImage* topic, int32_t index,
                           ErrorCode unknown_topic) {
  if (topic == nullptr) {
    return fail(unknown_topic, "this cluster has no such topic");
  }
  if (topic->partition(index) == nullptr) {
    return fail(ErrorCode::UnknownTopicOrPartition,
                fmt::format("topic {} has no partition {}", topic->name, index));
  }
  const std::vector<int32_t>& replicas = topic->partition(index)->replicas;
  if (std::ranges::count(replicas, node.config().node_id) > 0 &&
      node.storage().is_out_of_reach({topic->name, index})) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("the log directory of {}-{} is offline", topic->name, index));
  }
  return fail(ErrorCode::NotLeaderOrFollower,
              fmt::format("{}-{} has no replica on this broker", topic->name, index));
}

}  // namespace

Result<Partition*> find_partition(Node& node, std::string_view topic, int32_t index) {
  if (Partition* partition = node.replicas().find(topic, index)) {
    return usable(*partition);
  }
  return missing(node, node.image().topic(topic), index, ErrorCode::UnknownTopicOrPartition);
}

Result<Partition*> find_partition(Node& node, const Uuid& topic_id, int32_t index) {
  if (Partition* partition = node.replicas().find(topic_id, index)) {
    return usable(*partition);
  }
  return missing(node, node.image().topic(topic_id), index, ErrorCode::UnknownTopicId);
}

}  // namespace kafka
