// Who a caller claims to be: another broker that replicates, or a user to whom a delegation token is
// given. What it may do is decided in access.h.
#pragma once

#include <cstdint>
#include <optional>

#include "broker/io/request.h"
#include "broker/node/node.h"

namespace kafka {

// Without an authorizer: whether the caller may fetch as this follower (nullopt: the version of its request has no broker
// epoch). It must be a broker of the cluster. Any listener will do, because brokers can differ in inter.broker.listener.name.
bool may_replicate(const Node& node, int32_t follower, std::optional<int64_t> broker_epoch);

// A token speaks for somebody, so only somebody who is known gets one: no anonymous client, and nobody
// who has only a token.
bool may_ask_for_tokens(const Caller& caller);

}  // namespace kafka
