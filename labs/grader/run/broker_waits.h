// After one of the grader's faults, a correct program may have to wait for a timeout of the broker.
// That is no idle time, and it does not count toward the time limit (phases.h).
#pragma once

#include <cstdint>

#include "labs/grader/model/model.h"

namespace kraftlab {

// Returns when the last such timeout expires, by the clock of the evidence, or 0 if there is none:
//
//   - the session of a member that the grader has killed, and whose session it has not ended
//   - the session of a member that its program has abandoned after a planned error, while the broker
//     holds the JoinGroup of a new member. Kafka Streams replaces a failed thread in that way
//   - a service's transaction that a planned error or the loss of a node has left open
int64_t broker_wait_end_us(const Model& model);

}  // namespace kraftlab
