// What happened to a run besides its planned faults, as a sentence for the verdict. Empty: nothing.
#pragma once

#include "labs/grader/model/model.h"

namespace kraftlab {

// A broker lost its leadership, although neither the grader nor the program caused that.
Message unplanned_failover(const Model& model);

// The grader restarted a service that hung (run/phases.h).
Message restart_after_hang(const Model& model);

}  // namespace kraftlab
