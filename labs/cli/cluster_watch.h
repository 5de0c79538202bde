// ./lab cluster watch: leaders, in-sync replicas and the quorum of the lasting cluster, as they change.
#pragma once

#include "labs/local/cluster/cluster.h"

namespace kraftlab {

// Until Ctrl-C. Returns only if the recording cannot be read.
int watch_cluster(const Cluster& cluster);

}  // namespace kraftlab
