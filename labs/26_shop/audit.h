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

// Returns the first violation, if there is one. It looks for a wrong shipment or refund, then for
// state that is read too early or kept on one node, and then for a paid order that is not settled.
std::optional<Violation> audit(const Model& model, const Books& books);

}  // namespace kraftlab::shop
