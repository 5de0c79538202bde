// Finds a cluster's brokers through ZooKeeper's interface, for tools that then talk to those brokers.
#pragma once

#include <cstdint>
#include <string>

#include "broker/client/common/addresses.h"
#include "broker/zookeeper/client.h"

namespace kafka {

inline constexpr int32_t lookup_timeout_ms = 5000;  // for each connection and each answer

// A value for --bootstrap-server: the endpoints under /brokers/ids of one listener. That listener
// has the security.protocol of `properties`, and the most brokers of this cluster that answer.
[[nodiscard]] Result<std::string> find_brokers(zookeeper::Client& client,
                                               const ClientProperties& properties);

// One try. The number of live brokers, as `servers` report it.
[[nodiscard]] Result<size_t> count_brokers(const std::string& servers,
                                           const ClientProperties& properties);

}  // namespace kafka
