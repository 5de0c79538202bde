// The state of replication as the Cluster page gets it (notes/manual/http_api.md has the fields).
#pragma once

#include <cstdint>
#include <string>

#include "labs/console/cluster/replication.h"

namespace kraftlab::console {

struct PartitionChoice {
  std::string topic;  // Only topics whose name contains this text are chosen.
  bool has_internal = false;
  bool only_under_replicated = false;
  int64_t from = 0;
  int64_t limit = 0;
};

// Adds to each of `nodes`, by its "id", whether it answers and what it holds.
void describe_nodes(json& nodes, const ReplicationState& state);

// Returns the nodes that hold a replica, or were seen lately, but are not among `brokers`.
json absent_nodes(const json& brokers, const ReplicationState& state);

// Returns the counts over all partitions, and the chosen partitions with their replicas.
json describe_partitions(const ReplicationState& state, const PartitionChoice& choice);

}  // namespace kraftlab::console
