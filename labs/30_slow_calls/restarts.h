// Lab 30, the rules of steps 2 and 3: what a kill or SIGTERM leaves to the next start.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

Finding kill_loses_nothing(const Model& model);
Finding stop_repeats_nothing(const Model& model);
Finding stop_leaves_the_group(const Model& model);
Finding every_order_is_finished(const Model& model);

}  // namespace kraftlab
