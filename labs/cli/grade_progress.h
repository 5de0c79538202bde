// What a verdict on the learner's own files means for the lab's steps.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "labs/cli/checklist.h"
#include "labs/grader/course/catalog.h"
#include "labs/grader/verdict/verdict.h"
#include "labs/local/os/places.h"

namespace kraftlab {

// Stores the states of the lab's steps. Returns false if the progress cannot be written.
bool note_states(Progress& progress, const std::string& lab, const std::vector<StepState>& states);

// Writes the verdict into the progress. `before` is the checklist from before the run.
void note_progress(const Places& places, const LabFiles& lab, const Checklist& before,
                   const Verdict& verdict, const std::filesystem::path& solution);

// Returns the verdict without its advice if this is the learner's latest run and finding the fix is
// the step's lesson.
Verdict with_lesson_hidden(const Places& places, Verdict verdict);

// Prints the step that the run completed, the results of its predictions, the checklist, and then
// the verdict.
void show_verdict_with_steps(const Places& places, const LabFiles& lab, const Checklist& before,
                             Verdict verdict, std::vector<VerdictLine> more);

}  // namespace kraftlab
