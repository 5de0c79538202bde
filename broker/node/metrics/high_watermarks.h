// Requests the high watermarks of partitions from their leaders. A group's lag needs them, and the
// group's coordinator may have no replica of a partition, or only one that lags.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>

#include "broker/base/types.h"

namespace kafka {

class Node;

using HighWatermarks = std::map<TopicPartition, int64_t>;

// `done` runs once, now or later. A partition whose leader does not respond is left out.
void ask_high_watermarks(Node& node, const std::set<TopicPartition>& partitions,
                         std::function<void(const HighWatermarks&)> done);

}  // namespace kafka
