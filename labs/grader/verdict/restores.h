// A restore follows the fence: a restarted program reads its state after InitProducerId has ended its
// predecessor's transaction. Before that, a read_committed consumer stops in front of a transaction that
// may still commit. Few outcomes would show this, because the commit must arrive at just that moment.
#pragma once

#include <optional>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Returns a final failure for the first start of a program that read its state only before
// InitProducerId, and then committed a transaction. Returns nullopt if none did. The state is what
// earlier starts wrote with that transactional id.
//
// A start may read early if it fetches or asks for the end again, if it has asked for the high
// watermark, or if the program keeps consuming what it writes. No recording shows whether a program
// uses the high watermark of a Fetch response, so a lab's text must ask for one of these three.
std::optional<Finding> early_restore(const Model& model);

// Sets the advice if the sender of a wrong record has skipped the beginning of its state, because an
// earlier restore had committed an offset there. Returns whether it has.
bool diagnose_partial_restore(const Model& model, const Record& wrong, Finding& finding);

}  // namespace kraftlab
