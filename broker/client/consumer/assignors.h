// The assignors of classic groups: how a group's leader divides the partitions. Pure.
//
// Range and round robin give the same results as in Java. The sticky assignors also balance the
// result and move few partitions, but may choose other partitions. No assignor considers racks.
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

// Finds an assignor by its Java class name or its protocol name.
[[nodiscard]] std::optional<Assignor> assignor_named(std::string_view name);
[[nodiscard]] std::string_view protocol_name(Assignor assignor);

using PartitionSet = std::set<TopicPartition>;
using PartitionCounts = std::map<std::string, int32_t>;

struct Subscriber {
  std::string member_id;
  std::optional<std::string> instance_id;
  std::set<std::string> topics;
  PartitionSet owned;  // The partitions that the member owned in `generation`.
  int32_t generation = -1;
};

// Returns each member's partitions by member id. Every member has an entry.
[[nodiscard]] std::map<std::string, PartitionSet> assign_partitions(Assignor assignor,
                                                                    std::vector<Subscriber> members,
                                                                    const PartitionCounts& counts);

[[nodiscard]] PartitionSet without(PartitionSet partitions, const PartitionSet& removed);

// Groups partitions by topic, as the protocol's messages list them.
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
