// The client id of the schema registry that a run or a test gets beside its brokers. It belongs to
// the stage, as the brokers do: no fault counts or meets its requests. A graded program that takes
// this id fails its lab's last rule.
#pragma once

#include <string_view>

namespace kafka::evidence {

inline constexpr std::string_view registry_client_id = "kraftlab-registry";

}  // namespace kafka::evidence
