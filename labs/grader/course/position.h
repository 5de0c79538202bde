// A learner's position in the course: their path, the steps that are done, and what comes next.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/course/path.h"
#include "labs/grader/course/progress.h"

namespace kraftlab {

struct CoursePosition {
  Path path;                    // The learner's path. It is empty if the course has no paths.
  std::set<std::string> done;   // The ids of the finished steps and labs, on any path or on none.
  std::vector<PathStep> ahead;  // All open steps and labs, in the order in which to take them.
  size_t on_path = 0;           // How many steps at the front of `ahead` a blue button may lead to.

  // Returns the first lab in `ahead`, or null if all labs are passed.
  const PathStep* next_lab() const;
  size_t done_on(const Path& any) const;
};

// Decides what comes next, for the page, the verdict, ./lab list and JSON.
//
// The learner is on the path that they chose last. Passing a lab of another path moves them there,
// unless their own path still has an open lab. Before any choice or pass, they are on the first path.
//
// Their path continues after the lab that they passed last, and then returns to the skipped steps.
// The other paths follow. The remaining labs come after those, and labs of several hours come last.
// In a course without paths, the shorter labs serve as the path.
//
// `leaving` is a lab that the learner moves on from. Without a pass, it counts as passed just now.
CoursePosition position_in_course(const Paths& paths, const std::vector<Chapter>& chapters,
                                  const Progress& progress, const std::string& leaving = "");

// Returns {"path", "steps", "paths", "ahead", "experiments"} as notes/manual/http_api.md describes
// them, with English titles.
nlohmann::json json_of(const CoursePosition& position, const Paths& paths);

}  // namespace kraftlab
