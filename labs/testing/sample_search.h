// The course's step "fault-search" (labs/chapters.toml) is done when a search has broken the test
// of the sample service, labs/python/example/totals.py.
#pragma once

#include <string>
#include <vector>

#include "labs/local/os/places.h"
#include "labs/testing/fault_report.h"

namespace kraftlab {

// Stores the step as done, if `command` ran the sample's test and a fault broke that test twice.
void note_sample_search(const Places& places, const std::vector<std::string>& command,
                        const SearchReport& report);

}  // namespace kraftlab
