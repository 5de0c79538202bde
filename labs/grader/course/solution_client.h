// What a solution's source files show about its use of a client library. This can explain a
// verdict, but never decides one.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "labs/grader/language/client.h"

namespace kraftlab {

Client client_in(const std::filesystem::path& solution);

// unchecked_calls_in() maps an API's name to the first source line that ignores the result of such
// a request, as the starters before 0.4 did: "main.py:23: producer.flush()". Under this key, it
// returns the first line that hard-codes a broker's address.
inline constexpr const char* fixed_address_key = "address";
std::map<std::string, std::string> unchecked_calls_in(const std::filesystem::path& solution);

}  // namespace kraftlab
