// Returns the model of a recording that is not of a lab. It may be of a load test, whose
// decompressed records would fill the memory. So this model lacks the records of large Produce
// requests, and the story describes those from their batch headers (other_calls.h).
#pragma once

#include "labs/grader/model/model.h"

namespace kraftlab {

Model model_of_traffic(kafka::evidence::History seen);

}  // namespace kraftlab
