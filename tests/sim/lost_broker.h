// A broker that never returns. The others must serve what Apache Kafka would serve without it.
//
//   all has healed -> a broker dies -> perhaps another one restarts -> min.insync.replicas is lowered
//
// The cluster heals first, because a partition whose only complete replica is lost stays offline in any
// Kafka cluster. The clients keep working all the time.
#pragma once

#include "tests/sim/cluster.h"
#include "tests/sim/fault_injector.h"
#include "tests/sim/world.h"

namespace kafka::sim {

// Returns when every partition can accept writes again. No broker is lost if the metadata quorum
// needs each of them.
void lose_a_broker(World& world, Cluster& cluster, FaultInjector& injector);

}  // namespace kafka::sim
