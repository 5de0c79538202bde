// Mistakes that explain a failure in any lab. Each is named only if the model has its evidence.
#pragma once

#include <string_view>

#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

// What became of a record that is missing: "frame 12 carried it and got NOT_ENOUGH_REPLICAS".
Message fate_line(const Model& model, const ExpectedTopic& wanted, const ExpectedRecord& missing);

// If no program used `topic`, but one that the lab does not have and whose name is similar:
// "frame 7 names the topic "citys", not cities". Else empty.
Message misspelling_of(const Model& model, std::string_view topic);

// What a program with this client can do after a write has failed.
Message advice_for_failed_write(const Model& model);

// The program went on after this Produce or commit as if it had succeeded. False: it was not rejected.
bool diagnose_rejection(const Model& model, const Fact& request, Finding& finding);

// Another topic, white space around a value, a partial restore, or an ignored rejection. False: none of them.
bool diagnose_common(const Model& model, const ExpectedTopic& wanted, const Difference& difference,
                     Finding& finding);

// If the programs never read the first record of `topic`, and the model shows why: a misspelled name,
// or a start at the log end. False: it does not.
bool diagnose_unread(const Model& model, std::string_view topic, Finding& finding);

}  // namespace kraftlab
