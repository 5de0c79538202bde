// A group waits for a killed member until its session times out: 45 s with a client's defaults. A lab
// that crashes its only consumer many times can spare the learner that wait.
#pragma once

#include <string>

#include "labs/grader/model/run_data.h"

namespace kraftlab {

// Removes all members of the classic groups, as grader_client_id. Members of the consumer
// protocol stay: their session timeout is a property of the broker.
Result<> remove_group_members(const std::string& bootstrap);

// Readers wait for an abandoned transaction, too: 60 s with a client's defaults, unless its
// successor has the same transactional id. This aborts it as such a successor does, on a run's
// only broker.
Result<> abort_transaction(const std::string& bootstrap, const std::string& transactional_id);
Result<> abort_open_transactions(const std::string& bootstrap);

}  // namespace kraftlab
