// Checks the invariants that the headers in core/ state. The checks run after every event and are
// slow, so only the simulation and the sanitized broker enable them (Host::checks_invariants).
#include "broker/node/parts.h"

namespace kafka {

void NodeParts::check_invariants() {
  metadata.kraft().check_invariants();
  replicas.for_each([](const Partition& partition) { partition.check_invariants(); });
}

}  // namespace kafka
