// What the last start of a stuck program did last. A rule sees only that a record is missing, and an
// earlier start may have been the last to handle that record. So advice for a stuck run comes from here.
//
// Both functions return an empty message unless the grader has stopped a program that made no progress.
#pragma once

#include "labs/grader/model/model.h"

namespace kraftlab {

// Says what keeps the stuck program from its work, if the recording shows it: a request that keeps
// failing, a request without a response, or a topic whose end it does not recognize.
Message obstacle_of_last_start(const Model& model);

// Returns obstacle_of_last_start(), or else describes the program's last delivery and write, or
// else its last request.
Message last_steps_of_last_start(const Model& model);

}  // namespace kraftlab
