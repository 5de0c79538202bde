// The offsets to which a whole group would be reset. They are those that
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

}  // namespace kraftlab::console
