// Interactive queries: an application that looks for a key in its state stores must ask the instance
// that has the key's partition. So every member learns the partitions behind each application.server.
#pragma once

#include <vector>

#include "broker/core/group/streams/member.h"
#include "broker/core/group/streams/topology.h"

namespace kafka {

// One entry for each member that has an endpoint.
std::vector<StreamsGroupHeartbeatResponse::EndpointToPartitions> partitions_by_endpoint(
    const std::vector<const StreamsMember*>& members, const TopologyPlan& plan,
    const MetadataImage& image);

}  // namespace kafka
