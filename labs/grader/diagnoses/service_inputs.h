// Tells a service's input from the other topics that it reads. A lookup table or a restored state is
// read without commits, so it is no work that the service still has to finish. Pure.
#pragma once

#include <map>
#include <set>
#include <string>

#include "labs/grader/diagnoses/run_output.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

// Returns the input topics of each process that commits: those that its groups commit, in this run
// or in the baseline. If a process commits as a member of a group, its other commits do not count,
// because they are the auto-commits of a consumer that has assigned itself a table.
std::map<int, std::set<std::string>> inputs_by_process(const Model& model,
                                                       const RunOutput& baseline);

}  // namespace kraftlab
