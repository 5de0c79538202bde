// Path: the experiments, labs and the drill that lead a new learner through the course
// (labs/chapters.toml). Progress stores each step under its id.
#pragma once

#include <cstdint>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/course/chapters.h"

namespace kraftlab {

enum class StepKind : uint8_t { Experiment, Lab, Drill };

struct PathStep {
  StepKind kind = StepKind::Experiment;
  std::string id;
  std::string title;
  std::string part;     // the title of the path's part that has this step
  std::string address;  // the step's page in the console
  int minutes = 0;
  const LabFiles* lab = nullptr;  // points into the chapters; null for an experiment or a drill
};

struct Path {
  std::vector<PathStep> steps;
  // The ids of all experiments, including those that are not on the path.
  std::vector<std::string> experiments;

  bool has(const std::string& id) const;
};

// Loads the path without the labs that `chapters` lacks. If all of the path's labs are missing, the
// path has no steps.
Result<Path> load_path(const std::filesystem::path& labs_folder,
                       const std::vector<Chapter>& chapters);

// The path with only its experiments, from the text of the project's own chapters.toml.
Path path_of_experiments(std::string_view chapters_toml);

// Returns the first step after step `after` that is not done, or null if there is none.
const PathStep* next_step(const Path& path, const Progress& progress,
                          const std::string& after = "");

// Returns the path's first lab after step `after` that is not passed. Returns null if there is
// none, or if `after` is not on the path.
const LabFiles* lab_behind(const Path& path, const Progress& progress, const std::string& after);

// The lab that a terminal offers after lab `after`: lab_behind, or else the chapters' next lab.
const LabFiles* lab_to_take(const Path& path, const std::vector<Chapter>& chapters,
                            const Progress& progress, const std::string& after = "");

// Returns {"steps": [...], "experiments": {id: whether it is done}}, with English titles.
nlohmann::json json_of(const Path& path, const Progress& progress);

}  // namespace kraftlab
