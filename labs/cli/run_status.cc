#include "labs/cli/run_status.h"

#include <utility>
#include <vector>

#include "labs/cli/command_kit.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/live_steps.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab {

constexpr size_t status_indent = 5;  // the width of "lab: "

void RunStatus::operator()(const Model& model, const Standing& standing, int64_t idle_ms) {
  constexpr int64_t stall_ms = 3000;
  const LabCode* lab = find_lab(model.run.lab);
  if (lab == nullptr) {
    return;
  }
  nlohmann::json checks = nlohmann::json::array();
  std::vector<Message> met;
  for (size_t at = 0; at < lab->rules.size(); ++at) {
    const std::string text = words_(std::string(lab->rules[at].sentence));
    const bool is_met =
        at < standing.findings.size() && standing.findings[at].outcome == Outcome::Pass;
    checks.push_back({{"text", text}, {"met", is_met}});
    met.push_back(verbatim(is_met ? "✓ " + text : ""));
  }
  const Message cause = idle_ms >= stall_ms ? likely_cause(model, standing.findings) : Message();
  if (const auto step = ticker_ ? ticker_->look(model, standing, idle_ms) : std::nullopt) {
    completed_step_ = *step;
    print_error(
        folded(words_(msg("✓ {}. The run continues with the later steps, but you may stop it",
                          msg("Step {} is done", *step))),
               columns_of_output(), status_indent));
  }
  const Message reached = reached_part(model);
  if (!reached.empty()) {
    print_if_new(reached, printed_part_);
  }
  events_.report({{"checks", checks},
                  {"reached", words_(reached)},
                  {"awaited", words_(standing.awaited)},
                  {"cause", words_(cause)},
                  {"completed_step", completed_step_}});
  if (const Message list = joined(met, "; "); idle_ms >= stall_ms && !list.empty()) {
    print_if_new(msg("so far: {}", list), printed_checks_);
  }
  if (!cause.empty()) {
    print_if_new(msg("likely cause: {}", cause), printed_cause_);
  }
}

void RunStatus::print_if_new(const Message& line, std::string& printed) const {
  if (const std::string text = words_(line); std::exchange(printed, text) != text) {
    print_error(folded(text, columns_of_output(), status_indent));
  }
}

}  // namespace kraftlab
