// Asks all running brokers of a run's cluster where the replicas are.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/action.h"

namespace kraftlab {

// Asks until the brokers agree, so the result is at least as new as any that a program has seen.
// The Metadata responses also give each broker's fault injector the topics' ids
// (broker/evidence/faults.h).
Result<action::Replicas> survey_replicas(const std::string& bootstrap,
                                         const std::vector<int>& brokers);

}  // namespace kraftlab
