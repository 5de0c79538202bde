#include "labs/grader/course/path.h"

#include <algorithm>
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
                     .command = entry["command"].value_or(std::string{}),
                     .minutes = entry["minutes"].value_or(0),
                     .drills = entry["drills"].value_or(0)});
  }
  return steps;
}

// Builds the path of this TOML row from those of its steps that are available.
Path path_of_row(toml::node_view<const toml::node> row, const std::vector<PathStep>& available) {
  Path path{.id = row["id"].value_or(std::string{}),
            .title = row["title"].value_or(std::string{}),
            .goal = row["goal"].value_or(std::string{})};
  for (size_t i = 0; const auto part = row["parts"][i]; ++i) {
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

// Returns the file's paths, with those steps that are experiments or are in `available`.
Paths paths_in(const toml::table& file, std::vector<PathStep> available) {
  Paths paths;
  for (PathStep& experiment : steps_listed_in(file["experiments"], StepKind::Experiment)) {
    paths.experiments.push_back(experiment.id);
    available.push_back(std::move(experiment));
  }
  for (size_t i = 0; const auto row = file["paths"][i]; ++i) {
    paths.all.push_back(path_of_row(row, available));
  }
  return paths;
}

}  // namespace

bool Path::has(const std::string& step) const {
  return std::ranges::contains(steps, step, &PathStep::id);
}

std::vector<std::string> Paths::ids() const {
  std::vector<std::string> found(all.size());
  std::ranges::transform(all, found.begin(), &Path::id);
  return found;
}

const Path* Paths::named(const std::string& id) const {
  const auto path = std::ranges::find(all, id, &Path::id);
  return path != all.end() ? &*path : nullptr;
}

const Path* Paths::with_step(const std::string& step) const {
  const auto path = std::ranges::find_if(all, [&](const Path& one) { return one.has(step); });
  return path != all.end() ? &*path : nullptr;
}

Result<Paths> load_paths(const std::filesystem::path& labs_folder,
                         const std::vector<Chapter>& chapters) {
  const toml::table file = TRY(read_toml_file(labs_folder / "chapters.toml"));
  std::vector<PathStep> available = steps_listed_in(file["drills"], StepKind::Drill);
  if (std::filesystem::exists(labs_folder / "python/example")) {  // A class's copy has no samples.
    available.append_range(steps_listed_in(file["searches"], StepKind::Search));
  }
  available.append_range(labs_as_steps(chapters));
  Paths paths = paths_in(file, std::move(available));
  std::erase_if(paths.all, [](const Path& path) {
    return !std::ranges::contains(path.steps, StepKind::Lab, &PathStep::kind);
  });
  return paths;
}

Paths paths_without_labs(std::string_view chapters_toml) {
  Paths paths = paths_in(toml::parse(chapters_toml), {});
  paths.all.resize(1);
  return paths;
}

std::vector<PathStep> labs_as_steps(const std::vector<Chapter>& chapters) {
  std::vector<PathStep> steps;
  for (const Chapter& chapter : chapters) {
    for (const auto& [lab, minutes] : chapter.labs) {
      steps.push_back({.kind = StepKind::Lab,
                       .id = lab.id,
                       .title = lab.title,
                       .address = "/lab/" + lab.id,
                       .command = "./lab start " + lab.id,
                       .minutes = minutes,
                       .lab = &lab});
    }
  }
  return steps;
}

}  // namespace kraftlab
