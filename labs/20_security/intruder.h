// The intruder: a user with a valid login, for whom nobody has written an ACL.
#pragma once

#include <string>
#include <vector>

#include "broker/client/admin/admin_client.h"
#include "labs/grader/model/run_data.h"

namespace kraftlab {

// Tries to read and to write partition 0 of each topic, and to join the group. A denial is not an
// error of this function: the rules find the responses in the evidence.
kafka::ToolResult<> intrude(kafka::AdminClient& client, const std::vector<TopicPlan>& topics,
                            const std::string& group);

}  // namespace kraftlab
