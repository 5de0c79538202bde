// Lab 22: the registry fails while billing looks up the schema of a valid order.
//
// The last orders are the first of version 1, so billing has to ask for that schema. The registry refuses
// it with an error that no client retries, until billing exits or has tried often enough. The evidence
// has a deed for each refusal. After an exit, the lab's cue restarts billing.
#pragma once

#include <memory>

#include "labs/grader/model/model.h"
#include "labs/grader/run/fixture.h"

namespace kraftlab::order_versions {

// The orders whose schema the registry refuses.
inline constexpr const char* outage_list = ".outage";
inline constexpr const char* refused_id_list = ".refused-id";

// Returns the fixture that causes the outage, or null if the run has none.
std::unique_ptr<RunFixture> registry_outage(const FixtureRun& run);

bool has_refused_lookup(const Model& model);

}  // namespace kraftlab::order_versions
