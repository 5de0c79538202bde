// ./lab try: runs the learner's program on a broker with the lab's data, without faults and without a
// verdict. Then it shows the input files and the topics.
#pragma once

#include "labs/grader/run/run.h"
#include "labs/local/os/places.h"

namespace kraftlab {

// `holds`: it prints the variables instead of starting the program, and waits for Ctrl-C.
// Returns 1 if a program has failed, and otherwise 0.
Result<int> try_solution(const Places& places, const LabCode& lab, RunPlan plan, bool holds);

}  // namespace kraftlab
