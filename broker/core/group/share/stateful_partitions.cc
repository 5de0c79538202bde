#include "broker/core/group/share/stateful_partitions.h"

namespace kafka {

void ShareStateChange::add_all_of(const TopicImage& topic) {
  for (int32_t index = 0; index < std::ssize(topic.partitions); ++index) {
    items.try_emplace({topic.id, index});
  }
}

ErrorCode ShareStateChange::first_error_of(const Uuid& topic) const {
  for (auto at = items.lower_bound({topic, 0}); at != items.end() && at->first.topic_id == topic;
       ++at) {
    if (at->second.error != ErrorCode::None) {
      return at->second.error;
    }
  }
  return ErrorCode::None;
}

StatefulPartitions StatefulPartitions::of(const ShareGroupStatePartitionMetadataValue& value) {
  StatefulPartitions stateful;
  stateful.initializing = to_partition_set(value.initializing_topics);
  stateful.initialized = to_partition_set(value.initialized_topics);
  for (const auto& topic : value.deleting_topics) {
    stateful.deleting.insert(topic.topic_id);
  }
  return stateful;
}

SharePartitionsRecord StatefulPartitions::record(const std::string& group_id,
                                                 const MetadataImage& image) const {
  ShareGroupStatePartitionMetadataValue value;
  for (const TopicImage* topic : topics(image)) {
    const auto add = [&](auto& list, const PartitionSet& set) {
      if (const auto found = set.find(topic->id); found != set.end()) {
        list.push_back({topic->id, topic->name, {found->second.begin(), found->second.end()}});
      }
    };
    add(value.initializing_topics, initializing);
    add(value.initialized_topics, initialized);
    if (deleting.contains(topic->id)) {
      value.deleting_topics.push_back({topic->id, topic->name});
    }
  }
  return {{group_id}, std::move(value)};
}

void StatefulPartitions::begin(const ShareStateChange& change) {
  for (const auto& [partition, item] : change.items) {
    if (change.deletes) {
      initializing.erase(partition.topic_id);
      initialized.erase(partition.topic_id);
      deleting.insert(partition.topic_id);
    } else {
      initializing[partition.topic_id].insert(partition.partition);
      deleting.erase(partition.topic_id);
    }
  }
}

void StatefulPartitions::complete(const ShareStateChange& change) {
  if (change.deletes) {
    std::erase_if(deleting, [&](const Uuid& topic) {
      return change.items.contains({topic, 0}) && change.first_error_of(topic) == ErrorCode::None;
    });
    return;
  }
  for (const auto& [partition, item] : change.items) {
    if (item.error == ErrorCode::None &&
        initializing[partition.topic_id].erase(partition.partition) > 0) {
      initialized[partition.topic_id].insert(partition.partition);
    }
  }
  std::erase_if(initializing, [](const auto& topic) { return topic.second.empty(); });
}

bool StatefulPartitions::has(const Uuid& topic) const {
  return initializing.contains(topic) || initialized.contains(topic) || deleting.contains(topic);
}

std::vector<const TopicImage*> StatefulPartitions::topics(const MetadataImage& image) const {
  std::set<Uuid> ids = deleting;
  for (const PartitionSet* set : {&initializing, &initialized}) {
    for (const auto& [id, partitions] : *set) {
      ids.insert(id);
    }
  }
  std::vector<const TopicImage*> existing;
  for (const Uuid& id : ids) {
    if (const TopicImage* topic = image.topic(id)) {
      existing.push_back(topic);
    }
  }
  return existing;
}

}  // namespace kafka
