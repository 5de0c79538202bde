// Lab 30, the rules of step 1: which calls may be open at the same time, and which must.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

Finding customers_stay_in_order(const Model& model);
Finding calls_are_limited(const Model& model);
Finding others_pass_the_held_call(const Model& model);

}  // namespace kraftlab
