// Lab 03: which addresses lead to the broker, judged by the listeners and published ports that the
// evidence records (labs/grader/compose/container.h).
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// Turns "127.0.0.1:9092" into "localhost:9092", which is how the evidence spells it.
std::string canonical_address(const std::string& address);

// Says why `address` does not lead from `place` ("inside" or "outside" the container network) to a
// listener for clients. Returns nothing if it does, or if the evidence is too old to have the
// ports.
Message why_unreachable(const Model& model, const std::string& place, const std::string& address);

// Whether no address at all leads from `place` to a listener for clients.
bool is_cut_off(const Model& model, const std::string& place);

}  // namespace kraftlab
