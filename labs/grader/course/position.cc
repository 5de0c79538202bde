#include "labs/grader/course/position.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <span>
#include <utility>

namespace kraftlab {
namespace {

constexpr int long_lab_minutes = 120;

// Returns the passed ids, and those of the steps that the drills of the learner's choice complete.
std::set<std::string> finished_steps(const Paths& paths, const std::vector<std::string>& passes) {
  std::set<std::string> done(passes.begin(), passes.end());
  const auto drills = std::ranges::count_if(done, [&](const std::string& id) {
    return id.starts_with("drill-") && paths.with_step(id) == nullptr;
  });
  for (const Path& path : paths.all) {
    for (const PathStep& step : path.steps) {
      if (step.drills > 0 && drills >= step.drills) {
        done.insert(step.id);
      }
    }
  }
  return done;
}

const Path* path_with_lab(const Paths& paths, const std::string& id) {
  const Path* path = paths.with_step(id);
  return path != nullptr && std::ranges::find(path->steps, id, &PathStep::id)->lab != nullptr
             ? path
             : nullptr;
}

bool has_open_lab(const Path& path, const std::set<std::string>& passed) {
  return std::ranges::any_of(path.steps, [&](const PathStep& step) {
    return step.lab != nullptr && !passed.contains(step.id);
  });
}

// Replays the passes since the learner's choice, and returns the path on which they end.
Path learners_path(const Paths& paths, const std::vector<std::string>& passes,
                   const PathChoice& choice) {
  const Path* own = paths.named(choice.id);
  std::set<std::string> passed;
  for (size_t at = 0; at < passes.size(); ++at) {
    const bool is_first_pass = passed.insert(passes[at]).second;
    const Path* other = path_with_lab(paths, passes[at]);
    if (is_first_pass && at >= choice.passes_before && other != nullptr &&
        (own == nullptr || !has_open_lab(*own, passed))) {
      own = other;
    }
  }
  if (own != nullptr) {
    return *own;
  }
  return paths.all.empty() ? Path() : paths.all.front();
}

// Returns the steps, rotated so that they begin after the lab that was passed last.
std::vector<PathStep> after_latest_lab(std::vector<PathStep> steps,
                                       std::span<const std::string> passes) {
  for (const std::string& id : passes) {
    const auto step = std::ranges::find(steps, id, &PathStep::id);
    if (step != steps.end() && step->lab != nullptr) {
      std::ranges::rotate(steps, step + 1);
    }
  }
  return steps;
}

// Returns the steps of all paths, beginning with the path that follows `own`.
std::vector<PathStep> steps_of_following_paths(std::vector<Path> all, const Path& own) {
  if (const auto path = std::ranges::find(all, own.id, &Path::id); path != all.end()) {
    std::ranges::rotate(all, path + 1);
  }
  std::vector<PathStep> steps;
  for (const Path& path : all) {
    steps.append_range(path.steps);
  }
  return steps;
}

nlohmann::json json_of_steps(const std::vector<PathStep>& steps,
                             const std::set<std::string>& done) {
  constexpr std::array kinds = {"experiment", "lab", "drill", "search"};
  nlohmann::json list = nlohmann::json::array();
  for (const PathStep& step : steps) {
    list.push_back({{"kind", kinds.at(std::to_underlying(step.kind))},
                    {"id", step.id},
                    {"title", step.title},
                    {"part", step.part},
                    {"address", step.address},
                    {"minutes", step.minutes},
                    {"done", done.contains(step.id)}});
  }
  return list;
}

}  // namespace

const PathStep* CoursePosition::next_lab() const {
  const auto step = std::ranges::find(ahead, StepKind::Lab, &PathStep::kind);
  return step != ahead.end() ? &*step : nullptr;
}

size_t CoursePosition::done_on(const Path& any) const {
  return static_cast<size_t>(std::ranges::count_if(
      any.steps, [&](const PathStep& step) { return done.contains(step.id); }));
}

CoursePosition position_in_course(const Paths& paths, const std::vector<Chapter>& chapters,
                                  const Progress& progress, const std::string& leaving) {
  std::vector<std::string> passes = progress.passes();
  if (!leaving.empty() && !progress.passed(leaving)) {
    passes.push_back(leaving);
  }
  const PathChoice choice = progress.path_choice();
  CoursePosition position{.path = learners_path(paths, passes, choice),
                          .done = finished_steps(paths, passes)};

  std::set<std::string> listed = position.done;
  const auto add_open = [&](const std::vector<PathStep>& steps) {
    for (const PathStep& step : steps) {
      if (listed.insert(step.id).second) {
        position.ahead.push_back(step);
      }
    }
  };
  const std::vector<PathStep> labs = after_latest_lab(labs_as_steps(chapters), passes);
  std::vector<PathStep> short_labs = labs;
  std::erase_if(short_labs, [](const PathStep& lab) { return lab.minutes >= long_lab_minutes; });

  const auto since_choice = std::span<const std::string>(passes).subspan(choice.passes_before);
  add_open(paths.all.empty() ? short_labs : after_latest_lab(position.path.steps, since_choice));
  position.on_path = position.ahead.size();
  add_open(steps_of_following_paths(paths.all, position.path));
  add_open(short_labs);
  add_open(labs);
  return position;
}

nlohmann::json json_of(const CoursePosition& position, const Paths& paths) {
  nlohmann::json experiments = nlohmann::json::object();
  for (const std::string& id : paths.experiments) {
    experiments[id] = position.done.contains(id);
  }
  nlohmann::json all = nlohmann::json::array();
  for (const Path& path : paths.all) {
    all.push_back({{"id", path.id},
                   {"title", path.title},
                   {"goal", path.goal},
                   {"steps", json_of_steps(path.steps, position.done)}});
  }
  nlohmann::json ahead = json_of_steps(position.ahead, position.done);
  for (size_t at = 0; at < ahead.size(); ++at) {
    ahead[at]["on_path"] = at < position.on_path;
  }
  return {{"path", position.path.id},
          {"steps", json_of_steps(position.path.steps, position.done)},
          {"paths", all},
          {"ahead", ahead},
          {"experiments", experiments}};
}

}  // namespace kraftlab
