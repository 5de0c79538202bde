#include "labs/console/cluster/group_lag.h"

#include <algorithm>

namespace kraftlab::console {

PartitionCounts partition_counts_of(const kafka::MetadataResponse& metadata) {
  PartitionCounts counts;
  for (const auto& topic : metadata.topics) {
    counts[topic.name.value_or("")] = static_cast<int32_t>(topic.partitions.size());
  }
  return counts;
}

std::vector<std::string> topics_in(const Offsets& offsets) {
  std::vector<std::string> topics;
  for (const auto& [partition, offset] : offsets) {
    if (topics.empty() || topics.back() != partition.first) {
      topics.push_back(partition.first);
    }
  }
  return topics;
}

Offsets with_whole_topics(const Offsets& committed, const PartitionCounts& counts) {
  Offsets whole = committed;
  auto previous = counts.end();
  for (const auto& [partition, offset] : committed) {
    const auto topic = counts.find(partition.first);
    if (topic == counts.end() || topic == previous) {
      continue;
    }
    previous = topic;
    for (int32_t index = 0; index < topic->second; ++index) {
      whole.try_emplace({topic->first, index}, no_commit);
    }
  }
  return whole;
}

LagRange lag_of(const Offsets& committed, const Offsets& starts, const Offsets& ends) {
  int64_t behind = 0;
  int64_t uncommitted = 0;
  bool has_all_ends = true;
  for (const auto& [partition, offset] : committed) {
    const auto start = starts.find(partition);
    const auto end = ends.find(partition);
    if (end == ends.end()) {
      has_all_ends = false;
    } else if (offset == no_commit) {
      uncommitted +=
          std::max<int64_t>(0, end->second - (start == starts.end() ? 0 : start->second));
    } else {
      behind += std::max<int64_t>(0, end->second - offset);
    }
  }
  return {.min = behind,
          .max = has_all_ends ? std::optional<int64_t>(behind + uncommitted) : std::nullopt};
}

}  // namespace kraftlab::console
