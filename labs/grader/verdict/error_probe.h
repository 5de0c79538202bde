// The error probe runs a service's error path, in a lab whose task has no restarts. When all rules
// pass, the service gets one more input, and the broker rejects the first write of its result. The
// service may send that record again, or exit. It must not commit the input without its result.
//
// The lab's rules judge the run up to the probe, so they need not know of it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

struct ErrorProbe {
  const char* rule = nullptr;   // that demands a commit after its effect
  const char* input = nullptr;  // topics
  const char* output = nullptr;
  Times times = Times::OnceConfirmed;
  const char* file = nullptr;  // in LAB_DATA, if a program copies the input from there
};

// `line` is in the form of the input's other lines.
void add_error_probe(RunData& data, std::string line, std::string result);

std::vector<Action> actions_to_begin(const ErrorProbe& probe);

// None: the probe has not begun.
std::optional<Model> before_error_probe(const Model& model);

// A failure, or not_reached() while the service has not reacted. None: it has done nothing wrong.
std::optional<Finding> check_error_probe(const ErrorProbe& probe, const Model& before,
                                         const Model& model);

}  // namespace kraftlab
