// Lab 19: the topics, the faults and the broker's settings of a run.
#pragma once

#include <cstdint>

#include "labs/grader/model/run_data.h"

namespace kraftlab {

inline constexpr const char* queue_group = "checkout";
inline constexpr const char* queue_letters_topic = "dlq.orders";
// Each crash costs a delivery, so the default of 5 would archive orders of a correct worker.
inline constexpr int16_t queue_delivery_limit = 10;

RunData make_queue_data(uint64_t seed);

}  // namespace kraftlab
