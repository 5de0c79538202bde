// Tells the requests that nodes send to each other from those of clients. The listener alone does
// not, because a tool may ask a controller. Nor does the client id, which each client chooses.
#pragma once

#include <optional>
#include <string_view>

#include "labs/grader/model/history.h"

namespace kraftlab {

// The node whose connections have exactly this client id in Apache Kafka: "2", "raft-client-2", or
// one such as "broker-2-fetcher-0".
std::optional<int> node_with_client_id(std::string_view client_id);

// For a request on a listener that is meant for nodes. A node sends a client's Describe request on
// in an Envelope, so a bare one comes from a tool.
bool is_nodes_request(const Exchange& exchange);

// For a request on a listener that clients use, too: whether a follower has sent it.
bool is_replicas_request(const Exchange& exchange);

}  // namespace kraftlab
