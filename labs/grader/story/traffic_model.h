// The model of a recording that is of no lab. It may be of a load test, whose compressed batches
// would fill the memory as records. So this model lacks the records of large Produce requests, and
// the story tells those from their batch headers (other_calls.h).
#pragma once

#include "labs/grader/model/model.h"

namespace kraftlab {

Model model_of_traffic(kafka::evidence::History seen);

}  // namespace kraftlab
