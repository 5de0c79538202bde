// Describes the requests for which the model has no facts. They are read as JSON, so an error code
// is found in any API and version, wherever the response has it.
#pragma once

#include <vector>

#include "labs/grader/model/history.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

// Completes `calls`, which describe what the model knows about the exchange. Adds a call for each
// error in the response that they lack, and a call based on `like` if there would otherwise be
// none.
std::vector<Call> with_other_calls(std::vector<Call> calls, const Exchange& exchange,
                                   const Call& like, const MessageJson& messages);

}  // namespace kraftlab
