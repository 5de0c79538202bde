// Lab 03's container network, as the deeds of a run tell it (labs/grader/compose/container.h).
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// "127.0.0.1:9092" is "localhost:9092", as in the deeds.
std::string canonical_address(const std::string& address);

// Why "HOST:PORT" does not lead from that place to a listener for clients, and what to change.
// Empty: it does, or the evidence is of a release that did not record the ports.
Message why_unreachable(const Model& model, const std::string& place, const std::string& address);

// No address at all leads from that place to a listener for clients, whatever a program tries.
bool is_cut_off(const Model& model, const std::string& place);

}  // namespace kraftlab
