// Finds a cluster's brokers through ZooKeeper's interface, for tools that then talk to those brokers.
#pragma once

#include <cstdint>
#include <string>

#include "broker/client/common/addresses.h"
#include "broker/zookeeper/client.h"

namespace kafka {

// The limit for each connection attempt and each response.
inline constexpr int32_t lookup_timeout_ms = 5000;

// Returns a value for --bootstrap-server: one listener's endpoints under /brokers/ids. Among the
// listeners with the security.protocol of `properties`, it picks the one with the most reachable
// brokers of this cluster.
[[nodiscard]] Result<std::string> find_brokers(zookeeper::Client& client,
                                               const ClientProperties& properties);

// Returns the number of unfenced brokers that `servers` report. It does not retry.
[[nodiscard]] Result<size_t> count_brokers(const std::string& servers,
                                           const ClientProperties& properties);

}  // namespace kafka
