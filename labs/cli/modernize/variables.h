// Variables as Docker Compose reads them: ${NAME:-default} in a value, and files of NAME=value. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

using Variables = std::map<std::string, std::string>;

// The lines of an env_file or of .env. A NAME without a value is ${NAME}: the shell gives it.
Variables read_variables(std::string_view text);

// With the known values, or else the defaults. A variable that has neither stays as it is.
std::string interpolated(std::string_view text, const Variables& known);

// The parts between separators, trimmed. A separator inside ${ } does not count.
std::vector<std::string> split_at(std::string_view text, std::string_view separator);

}  // namespace kraftlab
