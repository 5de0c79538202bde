// Lab 19: whether the broker has kept the rejected orders as dead letters (KIP-1191). The group's
// settings decide while the workers run. After that, the rule also needs the letters themselves,
// which the grader has fetched (letter_reader.h).
#pragma once

#include <set>
#include <string>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Returns the offsets of the orders that were rejected while dlq.orders was the group's topic.
std::set<std::string> offsets_due_for_letters(const Model& model);

// `is_over` says that every order is settled. Until then the rule is not reached, so that it does not
// end the run before the earlier rules have seen their faults.
Finding judge_queue_letters(const Model& model, bool is_over);

}  // namespace kraftlab
