// Lab 13: whether a program leaves the order of its payments to luck. If it sends a later payment while
// an earlier one waits for its retry, the log is in order only if the outage ends at the right request.
// The requests show that in every run.
#pragma once

#include <optional>
#include <string>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Fails if two requests without sequence numbers overtook the same refused request. A single
// request may do so, because librdkafka prepares its next request before the response arrives, also
// with max.in.flight=1.
std::optional<Finding> overtaken_payment(const Model& model, const std::string& topic,
                                         const std::string& list);

}  // namespace kraftlab
