#include "labs/cli/checklist.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "broker/base/text.h"
#include "labs/cli/command_kit.h"
#include "labs/grader/course/client_text.h"
#include "labs/grader/course/solution_client.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

std::vector<std::string> step_texts_in(const std::string& readme, const std::string& heading) {
  std::vector<std::string> steps;
  bool is_in_section = false;
  bool is_in_step = false;
  for (std::string line : split_at('\n', readme)) {
    RE2::GlobalReplace(&line, R"(\*\*)", "");
    if (line.starts_with("## ")) {
      is_in_section = line == "## Steps" || line == "## " + heading;
    } else if (is_in_section && line.starts_with(fmt::format("{}. ", steps.size() + 1))) {
      steps.push_back(line.substr(line.find(' ') + 1));
      is_in_step = true;
    } else if (is_in_step && line.starts_with("  ")) {
      steps.back() += fmt::format(" {}", kafka::trim(line));
    } else {
      is_in_step = false;
    }
  }
  return steps;
}

// A rule that no step expects counts for the step after the last earlier rule.
int steps_before(const std::vector<StepOutcome>& outcomes, const std::string& rule) {
  const auto pass = std::ranges::find(outcomes, "PASS", &StepOutcome::verdict);
  const auto exact = std::ranges::find(outcomes.begin(), pass, rule, &StepOutcome::verdict);
  const auto later = std::find_if(outcomes.begin(), pass, [&](const StepOutcome& one) {
    return std::pair(one.verdict.size(), one.verdict) > std::pair(rule.size(), rule);
  });
  return exact != pass ? exact->step : later != outcomes.begin() ? std::prev(later)->step : 0;
}

}  // namespace

Checklist checklist_of(const Places& places, const LabFiles& lab) {
  const std::vector<StepOutcome> outcomes = step_outcomes(lab);
  if (outcomes.empty()) {
    return {};
  }
  const std::string readme =
      text_for(client_in(places.work() / lab.work_name()),
               read_file(in_language(lab.folder / "README.md", places.language)));
  Checklist list{step_texts_in(adapted_text(readme), translation_of(places)(msg("Steps")))};
  const Progress progress = progress_of(places);
  if (const std::string rule = progress.failed_rule(lab.id); !rule.empty()) {
    list.done = std::max(steps_before(outcomes, rule), progress.stage(lab.id) - 1);
  } else if (progress.passed(lab.id)) {
    list.done = list.steps.size();
  }
  return list;
}

void print_checklist(const Places& places, const LabFiles& lab) {
  constexpr size_t indent = 5;
  const auto [steps, done] = checklist_of(places, lab);
  for (size_t at = 0; at < steps.size(); ++at) {
    const bool is_whole =
        at == done || (at + 1 == done && steps[at].contains('?'));  // about this run
    std::string text = folded(steps[at], columns_of_output(), indent + (is_whole ? 0 : 2));
    if (!is_whole && text.contains('\n')) {
      text = text.substr(0, text.find('\n')) + " …";
    }
    const std::string line = fmt::format("{} {}. {}",
                                         at < done    ? "✓"
                                         : at == done ? "→"
                                                      : " ",
                                         at + 1, text);
    fmt::print("{}\n", styled(at < done ? "32" : at == done ? "1" : "2", line));
  }
  fmt::print("{}", steps.empty() ? "" : "\n");
}

}  // namespace kraftlab
