// A producer that lives for one transaction. Its start aborts what an earlier producer with the same
// transactional.id has left open.
#pragma once

#include <string>

#include "labs/console/cluster/experiment_clients.h"

namespace kraftlab::console {

// Writes one record in a transaction. `wanted` has "transactional_id", "key", "value" and "commit".
// Without `commit`, the producer closes its connections after the write, which the broker cannot
// tell from a crash.
json run_transaction(const ClusterAccess& cluster, const std::string& topic, const json& wanted);

}  // namespace kraftlab::console
