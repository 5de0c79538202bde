// ./lab run --every-fault: runs the command twice without a fault, and then once with each fault that
// fault_search.h chooses. It repeats each run that fails.
#pragma once

#include "labs/cli/run_command.h"
#include "protocol/result.h"

namespace kraftlab {

// Returns the exit status: 0 if the command passed with every fault, 1 if one broke it, 2 if some
// were not tried.
kafka::Result<int> try_every_fault(const Places& places, const RunOptions& options);

}  // namespace kraftlab
