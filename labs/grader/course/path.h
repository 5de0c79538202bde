// Paths: the sequences of experiments, labs and drills that lead a learner through the course
// (labs/chapters.toml). position.h says where a learner is on them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/course/chapters.h"

namespace kraftlab {

enum class StepKind : uint8_t { Experiment, Lab, Drill, Search };

struct PathStep {
  StepKind kind = StepKind::Experiment;
  std::string id;  // Progress stores a pass under this id.
  std::string title;
  std::string part;     // The title of the path's part that has this step.
  std::string address;  // The step's page in the console.
  std::string command;  // What begins the step in a terminal. An experiment has no command.
  int minutes = 0;
  // For a drill of the learner's choice: how many passed drills complete the step. A drill that is
  // itself a step of a path does not count.
  int drills = 0;
  const LabFiles* lab = nullptr;  // Points into the chapters, or is null if the step is no lab.
};

struct Path {
  std::string id;
  std::string title;
  std::string goal;
  std::vector<PathStep> steps;

  bool has(const std::string& step) const;
};

struct Paths {
  std::vector<Path> all;
  // The ids of all experiments, including those that are on no path.
  std::vector<std::string> experiments;

  std::vector<std::string> ids() const;
  // These return null if there is no such path.
  const Path* named(const std::string& id) const;
  const Path* with_step(const std::string& step) const;
};

// Loads the paths without the steps that this copy of the course lacks. A path that has no lab left
// is omitted.
Result<Paths> load_paths(const std::filesystem::path& labs_folder,
                         const std::vector<Chapter>& chapters);

// Returns only the first path, with only its experiments. The argument is the text of the project's
// own chapters.toml.
Paths paths_without_labs(std::string_view chapters_toml);

// Returns a step for each lab, in the order of the chapters.
std::vector<PathStep> labs_as_steps(const std::vector<Chapter>& chapters);

}  // namespace kraftlab
