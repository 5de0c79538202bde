// Where the replicas of a run's cluster are, by the word of all running brokers.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/action.h"

namespace kraftlab {

// Asks until the brokers agree, so the answer is at least as new as any that a program has had.
// The answers also teach the brokers' planned faults the topics' ids (broker/evidence/faults.h).
Result<action::Replicas> survey_replicas(const std::string& bootstrap,
                                         const std::vector<int>& brokers);

}  // namespace kraftlab
