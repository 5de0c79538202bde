// Finds the first error in what a program printed: a compiler's, a shell's, or an uncaught exception.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/run_data.h"
#include "labs/grader/verdict/planned_errors.h"

namespace kraftlab {

// `files`: the paths in the learner's folder. The text is one short line of valid UTF-8.
ProgramError first_error_in(std::string_view output, const std::vector<std::string>& files);

// The same for a run, without the errors that the grader planned. A planned one counts only if it
// has ended a start, and the grader has restarted none after an error.
ProgramError own_error_in(std::string_view output, const std::vector<std::string>& files,
                          const std::vector<Start>& starts, const PlannedErrors& planned);

}  // namespace kraftlab
