// Files of NAME=value, and lists with variables in them, as modernize reads them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/compose/compose_variables.h"

namespace kraftlab {

// The lines of an env_file or of .env. A NAME without a value is ${NAME}: the shell gives it.
Variables read_variables(std::string_view text);

// The parts between separators, trimmed. A separator inside ${ } does not count.
std::vector<std::string> split_at(std::string_view text, std::string_view separator);

}  // namespace kraftlab
