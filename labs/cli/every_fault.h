// ./lab run --every-fault: runs the command once without a fault, and then once with each fault that
// this run shows (run/fault_search.h).
//
// Each is a `kraftlab run` of its own, with two variables. A test's fixture inherits them, so it makes no
// difference who starts the nodes:
//
//   KRAFTLAB_FAULT    one more fault
//   KRAFTLAB_SEARCH   a folder. Nodes that had clients leave PID.json and PID.recording there
#pragma once

#include <filesystem>
#include <string>

#include "labs/cli/run_command.h"

namespace kraftlab {

// The exit status: 0 if the command passed with every fault, 1 if one broke it, 2 if some were not tried.
Result<int> try_every_fault(const Places& places, const RunOptions& options);

Result<> report_to_search(const std::filesystem::path& folder, TestCluster& cluster,
                          const std::string& fault);

}  // namespace kraftlab
