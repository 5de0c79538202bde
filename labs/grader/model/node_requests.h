// Tells the requests that nodes send to each other from those of clients. The listener alone does
// not, because a tool may ask a controller. Nor does the client id, which each client chooses.
#pragma once

#include <optional>
#include <string_view>

#include "labs/grader/model/history.h"

namespace kraftlab {

// Returns the id of the node that uses this client id in Apache Kafka, such as node 2 for "2",
// "raft-client-2" or "broker-2-fetcher-0".
std::optional<int> node_with_client_id(std::string_view client_id);

// Returns whether a node sent this request, which arrived on a listener that is meant for nodes. A
// node forwards a client's Describe request in an Envelope, so a bare one comes from a tool.
bool is_nodes_request(const Exchange& exchange);

// Returns whether a follower sent this request, which arrived on a listener that clients use, too.
bool is_replicas_request(const Exchange& exchange);

}  // namespace kraftlab
