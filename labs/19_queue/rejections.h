// Lab 19: what a worker does after a rejected write. Its lock expires meanwhile, and another worker
// stores the result. So the topics cannot show whether the first worker would have lost the order.
#pragma once

#include <optional>

#include "labs/19_queue/orders.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Fails an ACCEPT or REJECT if the broker has rejected that worker's last write of the result.
std::optional<Finding> settled_after_rejection(const Model& model, const QueuedOrder& order,
                                               const WorkerReply& reply, const Message& expected);

// Whether a running worker's last write was rejected, and that worker has acknowledged nothing
// since.
bool awaits_reaction_to_rejection(const Model& model);

}  // namespace kraftlab
