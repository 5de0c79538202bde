// The machine of a learner's program, as far as a lab provides it (run_data.h):
//
//   STATE_DIR   a service's folder, one for each INSTANCE. It is empty after each restart, and the
//               sessions and transactions of the start before have ended, as their timeouts would
//               end them (session_expiry.h)
//   LAB_OUT     a folder that stays. Each new line of a watched file becomes a deed
//   a port      for each variable that asks for one
#pragma once

#include "labs/grader/run/fixture.h"

namespace kraftlab {

// Returns the fixture that provides the above. After a node is cut off or killed, it no longer ends
// sessions and transactions early, so they last until their real timeouts.
std::unique_ptr<RunFixture> program_host(const FixtureRun& run);

}  // namespace kraftlab
