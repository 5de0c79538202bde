// What happened to a run besides its planned faults. Each function returns a sentence for the
// verdict, or an empty message if that did not happen.
#pragma once

#include "labs/grader/model/model.h"

namespace kraftlab {

// Reports a broker that lost its leadership, although neither the grader nor the program caused
// that.
Message unplanned_failover(const Model& model);

// Reports that the grader restarted a service that hung (run/phases.h).
Message restart_after_hang(const Model& model);

}  // namespace kraftlab
