// How far a group is behind. In a partition without a committed offset, a consumer starts where its
// auto.offset.reset says, which no broker knows. The lag is therefore a range. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "labs/console/cluster/topics.h"

namespace kraftlab::console {

inline constexpr int64_t no_commit = -1;

struct LagRange {
  int64_t min = 0;
  std::optional<int64_t> max = 0;  // There is no upper bound if a partition's end is unknown.

  bool is_exact() const { return max == min; }
};

// The number of partitions of each topic.
using PartitionCounts = std::map<std::string, int32_t>;
PartitionCounts partition_counts_of(const kafka::MetadataResponse& metadata);

std::vector<std::string> topics_in(const Offsets& offsets);

// Adds the other partitions of the same topics, each as no_commit.
Offsets with_whole_topics(const Offsets& committed, const PartitionCounts& counts);

// A log start that is unknown counts as 0, which still gives an upper bound.
LagRange lag_of(const Offsets& committed, const Offsets& starts, const Offsets& ends);

}  // namespace kraftlab::console
