// Mistakes that explain a failure in any lab. Each is named only if the model has its evidence.
#pragma once

#include <string_view>

#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

// Says what became of a missing record, as in "it was sent and got no answer (frame 12)".
Message fate_line(const Model& model, const ExpectedTopic& wanted, const ExpectedRecord& missing);

// Reports a misspelled topic name, as in "frame 7 names the topic "citys", not cities". The message
// is empty unless no program used `topic`, and one used a similar name that the lab does not have.
Message misspelling_of(const Model& model, std::string_view topic);

// Returns advice on what a program with this run's client can do after a write has failed.
Message advice_for_failed_write(const Model& model);

// Explains in `finding` that the program ignored the rejection of this Produce or commit. Returns
// false if the request was not rejected.
bool diagnose_rejection(const Model& model, const Fact& request, Finding& finding);

// Explains a difference by a wrong topic, white space around a value, a partial restore, or an
// ignored rejection. Returns false if none of them applies.
bool diagnose_common(const Model& model, const ExpectedTopic& wanted, const Difference& difference,
                     Finding& finding);

// Explains why the programs never read the first record of `topic`: a misspelled name, or a start
// at the log end. Returns false if the model shows neither.
bool diagnose_unread(const Model& model, std::string_view topic, Finding& finding);

}  // namespace kraftlab
