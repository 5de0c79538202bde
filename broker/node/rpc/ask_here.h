// ask_here(): a request of this node to itself. It runs like one that came over the network, and costs
// no socket.
#pragma once

#include <cstdint>

#include "broker/io/peer_connection.h"
#include "broker/node/node.h"

namespace kafka {

// `call.done` runs once, now or later. `self` says who asks, and must live until then. Null: this node
// asks its own controller listener.
void ask_here(Node& node, Caller* self, PeerCall call, int16_t version);

}  // namespace kafka
