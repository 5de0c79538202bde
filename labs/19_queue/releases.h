// Lab 19, rule 4: what the workers do with the first delivery of each card order.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

Finding failed_orders_are_released(const Model& model);

}  // namespace kraftlab
