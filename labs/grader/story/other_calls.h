// The words for requests of which the model has no facts. They are read from the messages as JSON,
// so an error is found in any API and version, wherever the answer has it.
#pragma once

#include <vector>

#include "labs/grader/model/history.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

// `calls` is what the model tells of the exchange. Adds a copy of `like` if that is nothing, and the
// errors of the answer that the model does not have.
std::vector<Call> with_other_calls(std::vector<Call> calls, const Exchange& exchange,
                                   const Call& like, const MessageJson& messages);

}  // namespace kraftlab
