// Finds the first error in what a program printed: a compiler's, a shell's, or an uncaught exception.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/run_data.h"
#include "labs/grader/verdict/planned_errors.h"

namespace kraftlab {

// Returns whether the learner has written this line of a file (starter_lines.h).
using IsOwnLine = std::function<bool(const std::string& file, int line)>;

// Returns the first error in the output. `files` are the paths in the learner's folder. The error's
// text is one short line of valid UTF-8. Its place in a stack trace is the innermost line that the
// learner has written, or else the innermost line of `files`.
ProgramError first_error_in(std::string_view output, const std::vector<std::string>& files,
                            const IsOwnLine& is_own = nullptr);

// Works as first_error_in(), but skips the errors that the grader planned. A planned error counts
// only if a program exited with it, and the grader has restarted no program after an error.
ProgramError own_error_in(std::string_view output, const std::vector<std::string>& files,
                          const std::vector<Start>& starts, const PlannedErrors& planned,
                          const IsOwnLine& is_own = nullptr);

}  // namespace kraftlab
