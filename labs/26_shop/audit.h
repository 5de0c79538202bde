// Lab 26: whether the shop's books are right, whatever its design.
#pragma once

#include <optional>

#include "labs/26_shop/waves.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::shop {

struct Violation {
  int stage = 0;
  Finding finding;
};

// The first shipment or refund that is wrong; else a state that is read too early or kept on one node;
// else the first paid order that has neither.
std::optional<Violation> audit(const Model& model, const Books& books);

}  // namespace kraftlab::shop
