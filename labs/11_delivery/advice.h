// Lab 11: the known mistakes that explain a failure.
#pragma once

#include "labs/11_delivery/mode.h"

namespace kraftlab {

// Adds why a worker did not get to the end of its source, if the model shows it.
Finding with_stall_diagnosis(const Model& model, const Mode& mode, Finding finding);
// Advises a worker whose last commit is not the end offset of its source topic.
Message advice_on_last_commit(const Model& model, const Mode& mode,
                              const std::vector<Commit>& commits);
// Explains why a restarted worker began at too early an offset. Empty if the commits show no cause.
Message advice_on_restart(const Model& model, const Mode& mode);
// If the broker rejected the commit for the advert at `offset`, says so in `finding`, and returns
// true.
bool diagnose_rejected_commit(const Model& model, size_t offset, Finding& finding);
Message advice_on_order(const Mode& mode);

}  // namespace kraftlab
