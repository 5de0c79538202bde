// Lab 19: the grader's own read of the dead-letter topic. The broker's Produce to itself is not in
// the evidence, so the grader fetches the letters when the workers have stopped.
#pragma once

#include <memory>

#include "labs/grader/run/fixture.h"

namespace kraftlab {

std::unique_ptr<RunFixture> queue_letter_reader(const FixtureRun& run);

}  // namespace kraftlab
