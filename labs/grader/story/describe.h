// The parts of a history one by one, as `./lab evidence` prints them.
#pragma once

#include <string>

#include "labs/grader/model/history.h"

namespace kraftlab {

// Formats an exchange or an event for people: "frame 12  connection 3 (kcat)  Produce v9 ...".
std::string describe(const Exchange& exchange);
std::string describe(const Event& event);

// Formats an exchange as one line of JSON, with its request and response in full.
std::string describe_json(const Exchange& exchange);
std::string describe_json(const Deed& deed);
std::string describe_json(const Event& event);

}  // namespace kraftlab
