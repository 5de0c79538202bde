// The machine of a learner's program, as far as a lab provides it (run_data.h):
//
//   STATE_DIR   a service's folder. It is empty after each restart, and the sessions and
//               transactions of the start before have ended, as their timeouts would end them
//               (session_expiry.h)
//   LAB_OUT     a folder that stays. Each new line of a watched file becomes a deed
//   a port      for each variable that asks for one
#pragma once

#include <functional>
#include <string>

#include "labs/grader/run/crew.h"

namespace kraftlab {

// `data` must live as long as `crew`. Timeouts take their time once `is_whole` says that a node is lost.
Result<> add_program_host(CrewPlan& crew, const RunData& data, const std::string& bootstrap,
                          const std::function<bool()>& is_whole = nullptr);

}  // namespace kraftlab
