// A group waits for a killed member until its session times out: 45 s with a client's defaults. A lab
// that crashes its only consumer many times can spare the learner that wait.
#pragma once

#include <string>

#include "labs/grader/model/run_data.h"

namespace kraftlab {

// Removes all members of one broker's classic groups, as grader_client_id. Members of the consumer
// protocol stay: their session timeout is a property of the broker.
Result<> remove_group_members(const std::string& bootstrap);

// Readers wait for an abandoned transaction, too: 60 s with a client's defaults, unless its
// successor has the same transactional id. This aborts it as such a successor does.
Result<> abort_transaction(const std::string& bootstrap, const std::string& transactional_id);

}  // namespace kraftlab
