// How a cluster is: whether it has come back from its faults, and what each node holds.
#pragma once

#include <string>
#include <vector>

#include "tests/sim/cluster.h"

namespace kafka::sim {

// Every broker serves, every partition has its leader and its whole ISR. `why` not, if it has not.
// A lost broker is in no ISR, and a reassignment to it never ends.
bool topics_have_healed(Cluster& cluster, std::string& why);

// Every node but a lost one runs, and has applied the metadata below `offset`.
bool nodes_have_caught_up(Cluster& cluster, int64_t offset, std::string& why);

// For the reader of a story that ended badly.
void show_nodes(Cluster& cluster, std::vector<std::string>& story);

}  // namespace kafka::sim
