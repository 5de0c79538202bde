// The entries that an idle cluster keeps recording: health checks, heartbeats and empty fetches. Pure.
//
// Decoding a long recording would keep a page waiting, so this compares bytes: a request is routine if
// it only reads, and an earlier one got the same response.
#pragma once

#include <vector>

#include "broker/evidence/format.h"
#include "protocol/api_keys.h"

namespace kraftlab::console {

kafka::ApiKey api_of_request(const kafka::evidence::Entry& request);

// Returns for each entry whether it is routine.
std::vector<bool> routine_entries(const std::vector<kafka::evidence::Entry>& entries);

}  // namespace kraftlab::console
