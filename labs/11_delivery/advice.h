// Lab 11: the known mistakes that explain a failure.
#pragma once

#include "labs/11_delivery/mode.h"

namespace kraftlab {

// Adds why a worker did not get to the end of its source, if the model shows it.
Finding with_stall_diagnosis(const Model& model, const Mode& mode, Finding finding);
// The last of `commits` is not the end of the source.
Message advice_on_last_commit(const Model& model, const Mode& mode,
                              const std::vector<Commit>& commits);
// Empty unless the commits show why a restart began too early.
Message advice_on_restart(const Model& model, const Mode& mode);
// The commit of that advert was rejected. False: it was not.
bool diagnose_rejected_commit(const Model& model, size_t offset, Finding& finding);
Message advice_on_order(const Mode& mode);

}  // namespace kraftlab
