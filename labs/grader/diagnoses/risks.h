// What a recording shows to be unsafe, without any assertion of the test. A risk is reported only
// if the recording rules out the harmless explanations. Pure.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/diagnoses/run_output.h"

namespace kraftlab {

// Each list has at most one sentence for each topic and kind of risk.
struct Risks {
  std::vector<std::string> unsafe;
  // Copies from the retries of a producer without idempotence, which at-least-once delivery allows.
  std::vector<std::string> retry_duplicates;
};

Risks risks_in(const Model& model, const RunOutput& baseline);

}  // namespace kraftlab
