// Which program made a request. Its process decides (programs.cc), and otherwise its client id.
#pragma once

#include <string>
#include <string_view>

#include "labs/grader/model/fact.h"
#include "labs/grader/model/run_data.h"

namespace kraftlab {

// Whether a client has the act's $CLIENT_ID. A framework may append to it: Spring calls the consumer
// of packer-1 "packer-1-0".
bool is_client_of(const Environment& act, std::string_view client_id);

// The $CLIENT_ID of the program that made the request. If that is not known, the request's client id.
std::string program_name(const RunData& run, const Fact& request);

}  // namespace kraftlab
