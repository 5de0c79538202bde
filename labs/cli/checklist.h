// A lab's steps as a checklist. The texts are the numbered list under "Steps" in its README, and
// author/steps.toml says which rule fails after each step.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"
#include "labs/local/os/places.h"

namespace kraftlab {

struct Checklist {
  std::vector<std::string>
      steps;        // without emphasis, but with `code`; none if the lab has no steps.toml
  size_t done = 0;  // by the learner's latest verdict
};

Checklist checklist_of(const Places& places, const LabFiles& lab);
void print_checklist(const Places& places, const LabFiles& lab);

}  // namespace kraftlab
