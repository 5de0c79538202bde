// The gauges of a node's state. They are computed for each scrape, and cost nothing in between.
#pragma once

#include "broker/node/metrics/exposition.h"
#include "broker/node/metrics/high_watermarks.h"

namespace kafka {

class GroupCoordinator;
class Kraft;
class ReplicaTable;

void expose_replicas(ReplicaTable& replicas, Exposition& page);
void expose_controller(const Kraft& kraft, Exposition& page);
void expose_quorum(const Kraft& kraft, Exposition& page);
std::set<TopicPartition> partitions_with_offsets(const GroupCoordinator& groups);
void expose_groups(const GroupCoordinator& groups, ReplicaTable& replicas,
                   const HighWatermarks& high_watermarks, Exposition& page);

}  // namespace kafka
