// The assignors of classic groups: how a group's leader divides the partitions. Pure.
//
// Range and round robin give what Java's give. The sticky ones keep Java's promises, that the
// result is balanced and few partitions move, but may choose other partitions. None looks at racks.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/types.h"

namespace kafka {

enum class Assignor : uint8_t { Range, RoundRobin, Sticky, CooperativeSticky };

// By Java's class name, or by the name of its protocol.
[[nodiscard]] std::optional<Assignor> assignor_named(std::string_view name);
[[nodiscard]] std::string_view protocol_name(Assignor assignor);

using PartitionSet = std::set<TopicPartition>;
using PartitionCounts = std::map<std::string, int32_t>;

struct Subscriber {
  std::string member_id;
  std::optional<std::string> instance_id;
  std::set<std::string> topics;
  PartitionSet owned;  // in `generation`
  int32_t generation = -1;
};

// By member id, with an entry for every member.
[[nodiscard]] std::map<std::string, PartitionSet> assign_partitions(Assignor assignor,
                                                                    std::vector<Subscriber> members,
                                                                    const PartitionCounts& counts);

[[nodiscard]] PartitionSet without(PartitionSet partitions, const PartitionSet& removed);

// For the messages, which list partitions by topic.
template <class Entry>
[[nodiscard]] std::vector<Entry> by_topic(const PartitionSet& partitions) {
  std::vector<Entry> entries;
  const std::string* last = nullptr;
  for (const TopicPartition& partition : partitions) {
    if (last == nullptr || *last != partition.topic) {
      entries.push_back({partition.topic, {}});
    }
    last = &partition.topic;
    auto& [topic, numbers] = entries.back();
    numbers.push_back(partition.partition);
  }
  return entries;
}

}  // namespace kafka
