// ./lab try: runs the learner's program on a broker with the lab's data, without faults and without a
// verdict. Then it shows the input files, the topics, and how the program ended.
#pragma once

#include "labs/cli/grade_events.h"
#include "labs/grader/run/run.h"
#include "labs/local/os/places.h"

namespace kraftlab {

// With `holds`, it prints the variables instead of starting the program, and waits for Ctrl-C.
// Returns 1 if a program has failed, and otherwise 0.
Result<int> try_solution(const Places& places, const LabCode& lab, RunPlan plan, bool holds,
                         GradeEvents& events);

// Returns the evidence file of a trial (a run of ./lab try), if it exists. Only the latest trial of
// each lab is kept, and its id begins with "try-".
std::optional<std::filesystem::path> evidence_of_trial(const Places& places, const std::string& id);

}  // namespace kraftlab
