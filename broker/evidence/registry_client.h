// The client id of the schema registry that starts with the brokers of a run or a test. Like the
// brokers, the registry is infrastructure, so faults neither count nor affect its requests. A
// graded program that uses this id fails its lab's last rule.
#pragma once

#include <string_view>

namespace kafka::evidence {

inline constexpr std::string_view registry_client_id = "kraftlab-registry";

}  // namespace kafka::evidence
