// Moves a group's offsets. plan_reset() returns those that
// `kafka-consumer-groups.sh --reset-offsets --dry-run` prints; set_offsets() commits them.
#pragma once

#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

// The parameter `to` is earliest, latest or time, which needs `at_ms`. With `topic`, the plan has
// all partitions of that topic. Without it, the plan has those in which the group has an offset,
// and lists the other partitions of their topics as "omitted".
json plan_reset(KafkaCalls& client, const std::string& id, const Request& request);

// Takes {"topic", "partition", "offset"}, or a list of those as {"offsets"}. It refuses an offset
// beyond the log's end, raises one before the log's start to that start, and returns the "offsets".
json set_offsets(KafkaCalls& client, const std::string& id, const json& wanted);

}  // namespace kraftlab::console
