// What only the active controller can decide, asked of a broker: passed on in an Envelope, and the
// answer handed back as it came. 58_envelope.cc has both sides.
#pragma once

#include "broker/handlers/registry.h"
#include "broker/io/request.h"

namespace kafka {

class Node;

// How long a controller is looked for, as in Apache Kafka. Most clients give up sooner (30 s), and
// ask again over another connection as long as their user has time.
inline constexpr int64_t forward_timeout_ms = 60'000;

// Answers the request with what the active controller says. When none is found in time, `handler`
// answers here: it says REQUEST_TIMED_OUT in the words of its own API.
void forward_to_controller(Node& node, const Request& request, Handler handler);

}  // namespace kafka
