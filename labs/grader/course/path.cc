#include "labs/grader/course/path.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <span>
#include <utility>

#include "labs/grader/course/toml_file.h"

namespace kraftlab {
namespace {

std::vector<PathStep> steps_listed_in(toml::node_view<const toml::node> list, StepKind kind) {
  std::vector<PathStep> steps;
  for (size_t i = 0; const auto entry = list[i]; ++i) {
    steps.push_back({.kind = kind,
                     .id = entry["id"].value_or(std::string{}),
                     .title = entry["title"].value_or(std::string{}),
                     .address = entry["address"].value_or(std::string{}),
                     .minutes = entry["minutes"].value_or(0)});
  }
  return steps;
}

// The path of this file, with those steps that are experiments or are in `available`.
Path path_in(const toml::table& file, std::vector<PathStep> available) {
  Path path;
  for (PathStep& experiment : steps_listed_in(file["experiments"], StepKind::Experiment)) {
    path.experiments.push_back(experiment.id);
    available.push_back(std::move(experiment));
  }
  for (size_t i = 0; const auto part = file["path"][i]; ++i) {
    for (size_t j = 0; const auto id = part["steps"][j]; ++j) {
      const auto step = std::ranges::find(available, id.value_or(std::string{}), &PathStep::id);
      if (step != available.end()) {
        path.steps.push_back(*step);
        path.steps.back().part = part["title"].value_or(std::string{});
      }
    }
  }
  return path;
}

// Returns the steps that follow step `after`: all steps if `after` is empty, and none if it is not
// on the path.
std::span<const PathStep> steps_behind(const Path& path, const std::string& after) {
  if (after.empty()) {
    return path.steps;
  }
  const auto step = std::ranges::find(path.steps, after, &PathStep::id);
  return {step == path.steps.end() ? step : step + 1, path.steps.end()};
}

}  // namespace

bool Path::has(const std::string& id) const {
  return std::ranges::find(steps, id, &PathStep::id) != steps.end();
}

Result<Path> load_path(const std::filesystem::path& labs_folder,
                       const std::vector<Chapter>& chapters) {
  const toml::table file = TRY(read_toml_file(labs_folder / "chapters.toml"));
  std::vector<PathStep> available = steps_listed_in(file["drills"], StepKind::Drill);
  for (const Chapter& chapter : chapters) {
    for (const auto& [lab, minutes] : chapter.labs) {
      available.push_back({.kind = StepKind::Lab,
                           .id = lab.id,
                           .title = lab.title,
                           .address = "/lab/" + lab.id,
                           .minutes = minutes,
                           .lab = &lab});
    }
  }
  Path path = path_in(file, std::move(available));
  if (std::ranges::count(path.steps, StepKind::Lab, &PathStep::kind) == 0) {
    path.steps.clear();
  }
  return path;
}

Path path_of_experiments(std::string_view chapters_toml) {
  return path_in(toml::parse(chapters_toml), {});
}

const PathStep* next_step(const Path& path, const Progress& progress, const std::string& after) {
  for (const PathStep& step : steps_behind(path, after)) {
    if (!progress.passed(step.id)) {
      return &step;
    }
  }
  return nullptr;
}

const LabFiles* lab_behind(const Path& path, const Progress& progress, const std::string& after) {
  for (const PathStep& step : steps_behind(path, after)) {
    if (step.lab != nullptr && !progress.passed(step.id)) {
      return step.lab;
    }
  }
  return nullptr;
}

const LabFiles* lab_to_take(const Path& path, const std::vector<Chapter>& chapters,
                            const Progress& progress, const std::string& after) {
  const LabFiles* on_path = lab_behind(path, progress, after);
  return on_path != nullptr ? on_path : next_lab(chapters, progress, after);
}

nlohmann::json json_of(const Path& path, const Progress& progress) {
  constexpr std::array kinds = {"experiment", "lab", "drill"};
  nlohmann::json steps = nlohmann::json::array();
  for (const PathStep& step : path.steps) {
    steps.push_back({{"kind", kinds.at(std::to_underlying(step.kind))},
                     {"id", step.id},
                     {"title", step.title},
                     {"part", step.part},
                     {"address", step.address},
                     {"minutes", step.minutes},
                     {"done", progress.passed(step.id)}});
  }
  nlohmann::json experiments = nlohmann::json::object();
  for (const std::string& id : path.experiments) {
    experiments[id] = progress.passed(id);
  }
  return {{"steps", steps}, {"experiments", experiments}};
}

}  // namespace kraftlab
