// What the commands tell a user about a cluster that is running, so that they all say the same.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/local/os/places.h"

namespace kraftlab {

// The cluster's nodes and addresses, its faults, and the commands that restore it or return to one
// broker. Empty if no process of the cluster is running.
std::vector<std::string> cluster_report(const Places& places);

// What is wrong with the running cluster, and the command that restores it. Empty if it is healthy.
std::vector<std::string> cluster_faults(const Places& places);

// Whether a node of the running cluster has this port, even if that node is down.
bool is_cluster_port(const Places& places, uint16_t port);

}  // namespace kraftlab
