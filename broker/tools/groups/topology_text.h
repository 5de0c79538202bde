// kafka-streams-groups.sh --describe --topology
#pragma once

#include <string>

#include "protocol/api/89_streams_group_describe.h"

namespace kafka {

// The text that Kafka Streams prints for Topology.describe().
[[nodiscard]] std::string topology_text(
    const StreamsGroupDescribeResponse::TopologyDescription& topology);

}  // namespace kafka
