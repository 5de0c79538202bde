#include "labs/grader/verdict/steps.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "labs/grader/course/toml_file.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

constexpr int lab_steps_max = 100;

void require_in_steps(bool holds, const toml::node& where, const std::string& what) {
  if (!holds) {
    throw toml::parse_error(what.c_str(), where.source());
  }
}

template <class Value>
std::vector<Value> list_in_step(const toml::table& row, const char* key, const char* example) {
  std::vector<Value> values;
  if (const toml::node* list = row.get(key)) {
    const std::string what = fmt::format("{} must be a list such as [{}]", key, example);
    require_in_steps(list->is_array(), *list, what);
    for (const toml::node& item : *list->as_array()) {
      require_in_steps(item.value<Value>().has_value(), item, what);
      values.push_back(item.value_or(Value()));
    }
  }
  return values;
}

// Derives the checks for a row of steps.toml without `checks`: the rules from the previous row's
// `verdict` up to, but excluding, this row's `verdict`.
void derive_checks(const std::string& lab, const std::string& verdict_before, LabStep& step) {
  const auto number_of = [](const std::string& rule) {
    return number_in(rule.substr(rule.find('.') + 1), 1, lab_steps_max).value_or(1);
  };
  for (int rule = number_of(verdict_before); rule < number_of(step.verdict); ++rule) {
    step.checks.push_back(fmt::format("{}.{}", lab, rule));
  }
  if (step.checks.empty() && verdict_before.contains('.')) {
    step.checks = step.independent = {verdict_before};
  }
  step.quotes_lesson = true;
}

void add_step_of_row(const std::string& lab, const toml::table& row, std::vector<LabStep>& steps) {
  const int number = row["step"].value_or(0);
  require_in_steps(
      number > std::ssize(steps) && number <= lab_steps_max, row,
      fmt::format("step must be a number from {} to {}", steps.size() + 1, lab_steps_max));
  LabStep step{.checks = list_in_step<std::string>(row, "checks", R"("50.1")"),
               .independent = list_in_step<std::string>(row, "independent", R"("50.1")"),
               .hints = list_in_step<int>(row, "hints", "1, 2"),
               .todo = row["todo"].value_or(std::string()),
               .verdict = row["verdict"].value_or(std::string()),
               .lesson = row["lesson"].value_or(std::string())};
  step.needs_edit = row.contains("edits") || row.contains("as_reference");
  require_in_steps(RE2(step.todo, RE2::Quiet).ok(), row, "todo must be a regular expression");
  if (!row.contains("checks")) {
    derive_checks(lab, steps.empty() ? "" : steps.back().verdict, step);
  }
  if (step.checks.empty() && step.verdict != "PASS") {
    step.checks = {started_check};
  }
  steps.resize(number - 1, {.checks = step.checks, .todo = step.todo, .is_graded = false});
  steps.push_back(std::move(step));
}

}  // namespace

Result<std::vector<LabStep>> load_steps(const LabFiles& lab) {
  const std::string file =
      lab.folder / (exists(lab.folder / "author") ? "author" : "") / "steps.toml";
  const toml::table table = TRY(read_toml_file(file));
  std::vector<LabStep> steps;
  try {
    for (size_t i = 0; const toml::table* row = table["steps"][i].as_table(); ++i) {
      add_step_of_row(lab.id, *row, steps);
    }
    if (table.contains("review_steps")) {
      const std::vector<int> numbers = list_in_step<int>(table, "review_steps", "1, 2");
      for (int number = 1; LabStep& step : steps) {
        step.reviews_run = std::ranges::count(numbers, number++) > 0;
      }
    }
  } catch (const toml::parse_error& problem) {
    return kafka::fail(
        kafka::ErrorCode::InvalidConfig,
        fmt::format("{}, line {}: {}", file, problem.source().begin.line, problem.description()));
  }
  if (steps.empty()) {
    for (int stage = 1; stage <= lab.stages; ++stage) {
      steps.push_back(
          {.checks = {fmt::format("{}.{}", lab.id, stage)},
           .verdict = stage < lab.stages ? fmt::format("{}.{}", lab.id, stage + 1) : "PASS",
           .needs_edit = true});
    }
  }
  for (LabStep& step : steps) {
    step.is_stage = table["in_stages"].value_or(lab.stages > 0);
  }
  return steps;
}

}  // namespace kraftlab
