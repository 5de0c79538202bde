// What a solution's source files show about its use of a client library. This can explain a
// verdict, but never decides one.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "labs/grader/language/client.h"

namespace kraftlab {

Client client_in(const std::filesystem::path& solution);

// unchecked_calls_in() maps an API's name to the first source line that ignores the result of such
// a request, as the starters before 0.4 did: "main.py:23: producer.flush()". Under this key, it
// returns the first line that hard-codes a broker's address.
inline constexpr const char* fixed_address_key = "address";
std::map<std::string, std::string> unchecked_calls_in(const std::filesystem::path& solution);

// places_of_calls_in() returns places such as "main.py:23" under these keys. The first two are
// followed by a topic's name.
inline constexpr const char* write_key = "write ";  // A call that writes to the topic.
inline constexpr const char* unflushed_write_key = "unflushed ";  // Its function does not wait.
inline constexpr const char* consumer_key = "consumer";           // The consumer's settings.
inline constexpr const char* offset_reset_key = "offset-reset";   // The setting auto.offset.reset.
std::map<std::string, std::string> places_of_calls_in(const std::filesystem::path& solution);

}  // namespace kraftlab
