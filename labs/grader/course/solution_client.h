// What a solution's source files show of its client library. It explains a verdict, and decides none.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "labs/grader/language/client.h"

namespace kraftlab {

Client client_in(const std::filesystem::path& solution);

// By API, the first line that ignores how such a request ends, as the starters before 0.4 did:
// "main.py:23: producer.flush()". Under `fixed_address_key`, the first that names a broker's address.
inline constexpr const char* fixed_address_key = "address";
std::map<std::string, std::string> unchecked_calls_in(const std::filesystem::path& solution);

}  // namespace kraftlab
