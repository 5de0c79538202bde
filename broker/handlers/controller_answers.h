// Answers of the active controller, as whoever passes requests on to it reads them.
#pragma once

#include <cstdint>
#include <span>

#include "broker/core/reply_to.h"
#include "protocol/frame.h"

namespace kafka {

class Node;

// Whether the answer (header and body) to a request that the active controller decides says that it
// came from a node that is not, or no longer, the active controller. Another one is to be asked
// then.
bool says_not_controller(const RequestHeader& asked, std::span<const uint8_t> answer);

// Answers a client with it as Node::reply does. False: it cannot be decoded, and nothing was done.
bool reply_decoded(Node& node, const ReplyTo& to, std::span<const uint8_t> answer);

}  // namespace kafka
