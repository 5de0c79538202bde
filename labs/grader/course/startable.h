// Whether a solution's `run` can be started at all, asked before a run is made for it.
#pragma once

#include <filesystem>
#include <string_view>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// How a deed begins if the machine kept the program from starting.
inline constexpr std::string_view missing_deed = "missing ";  // WHAT: COMMAND, from lab-missing
inline constexpr std::string_view no_sandbox_deed = "the sandbox did not start: ";

// Fails with a sentence that says what is wrong with the file and what mends it.
Result<> is_startable(const std::filesystem::path& run);

}  // namespace kraftlab
