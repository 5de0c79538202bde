// The causes that both the catalog and the verdicts name. A verdict is short and translated, so these
// are compiled with the grader, and their texts are messages.
#pragma once

#include <cstdint>
#include <string>

#include "labs/grader/model/model.h"

namespace kraftlab {

// Whether `written` may be a misspelling of `name`.
bool is_similar_name(std::string written, std::string name);

// What to change after a Produce request got this error. Empty if the error does not tell.
Message advice_for_rejection(int16_t error);

// The last start of a program exited with an error or crashed, and the grader did not cause that.
bool has_exited_with_error(const Model& model);

}  // namespace kraftlab
