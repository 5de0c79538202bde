// Lab 19: whether the group makes the broker write dead letters (KIP-1191). The broker's own Produce
// is not in the evidence, so the rule reads the group's settings at each REJECT.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// `is_over` says that every order is settled. Until then the rule is not reached, so that it does not
// end the run before the earlier rules have seen their faults.
Finding judge_queue_letters(const Model& model, bool is_over);

}  // namespace kraftlab
