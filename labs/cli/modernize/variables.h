// Splits lists that may contain ${VARIABLE}. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/compose/compose_variables.h"

namespace kraftlab {

// The parts between separators, trimmed. A separator inside ${ } does not count.
std::vector<std::string> split_at(std::string_view text, std::string_view separator);

}  // namespace kraftlab
