// Finds the program that made a request: by its process (programs.cc), or else by its client id.
#pragma once

#include <string>
#include <string_view>

#include "labs/grader/model/fact.h"
#include "labs/grader/model/run_data.h"

namespace kraftlab {

// Returns whether the client id is the $CLIENT_ID of this program's environment. A framework may
// append to it: Spring calls the consumer of packer-1 "packer-1-0".
bool is_client_of(const Environment& act, std::string_view client_id);

// The $CLIENT_ID of the program that made the request. If that is not known, the request's client id.
std::string program_name(const RunData& run, const Fact& request);

}  // namespace kraftlab
