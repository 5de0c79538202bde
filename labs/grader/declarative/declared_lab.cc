#include "labs/grader/declarative/declared_lab.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <deque>
#include <stdexcept>

#include "labs/grader/course/catalog.h"
#include "labs/grader/course/startable.h"
#include "labs/grader/declarative/guarantee.h"
#include "labs/grader/declarative/handover.h"
#include "labs/grader/declarative/large_file.h"
#include "labs/grader/declarative/schedule.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/planned_errors.h"
#include "labs/local/os/places.h"
#include "labs/local/os/process.h"

namespace kraftlab::declarative {
namespace {

// This list has two JSON texts: the task, and its inputs.
constexpr const char* task_list = ".task";

std::string run_generator(const std::filesystem::path& program, uint64_t seed) {
  // The limit is so high that a busy machine does not reach it.
  constexpr std::chrono::seconds time_max{60};
  constexpr size_t bytes_max = 1 << 20;
  if (const auto startable = is_startable(program); !startable) {
    throw std::invalid_argument(startable.error().message);
  }
  const std::string limited =
      fmt::format(R"(ulimit -St 10 -c 0; "$0" {} | head -c {})", seed, bytes_max + 1);
  const auto ended =
      output_of({.arguments = {"/usr/bin/env", "bash", "-o", "pipefail", "-c", limited, program},
                 .folder = program.parent_path(),
                 .shares_stderr = true},
                std::chrono::steady_clock::now() + time_max);
  const auto require = [&](bool holds, const std::string& otherwise) {
    if (!holds) {
      throw std::invalid_argument(fmt::format("{} {}: {}", program.string(), seed, otherwise));
    }
  };
  require(ended.has_value(), ended ? "" : ended.error().message);
  require(ended->text.size() <= bytes_max, "it printed more than 1 MiB; generate fewer records");
  require(ended->exit_code != 128 + SIGXCPU, "it used more than 10 seconds of CPU time");
  require(ended->exit_code >= 0, "it did not exit within 60 seconds");
  require(ended->exit_code == 0, fmt::format("it exited with status {}", ended->exit_code));
  return ended->text;
}

RunData generate_data(const LabFiles& lab, Task task, uint64_t seed) {
  const auto program = std::filesystem::absolute(lab.folder / "generate");
  const std::string inputs = run_generator(program, seed);
  const std::string name = fmt::format("the output of {} {}", program.string(), seed);
  parse_inputs(name, inputs, task);
  if (run_generator(program, seed) != inputs) {
    throw std::invalid_argument(name + " differs between two runs; draw all data from the seed");
  }
  // The evidence gets no titles, because the correction of a title must not make earlier runs look
  // forged.
  nlohmann::json declared = parse_json(lab.declaration);
  for (auto& stage : declared["stages"]) {
    stage["title"] = "";
  }
  RunData data{.lab = lab.id, .seed = seed};
  data.lists[task_list] = {
      json_line(nlohmann::json{{"task", declared["task"]}, {"stages", declared["stages"]}}),
      json_line(parse_json(inputs))};
  plan_run(task, data);
  return data;
}

// Parses the task in a run's data. It caches the last result, because a live run is judged many
// times.
const Task& task_of(const RunData& run) {
  thread_local std::vector<std::string> parsed;
  thread_local Task task;
  if (const auto& texts = run.list(task_list); texts != parsed || texts.empty()) {
    Task next = parse_task("the evidence", texts.at(0));
    parse_inputs("the evidence", texts.at(1), next);
    task = std::move(next);
    parsed = texts;
  }
  return task;
}

// No wave begins after a violation, so a violation always belongs to the current stage.
Finding judge_stage(const Model& model, size_t stage) {
  const Task& task = task_of(model.run);
  const std::vector<Wave> waves = waves_of(task);
  const size_t wave = std::min(current_wave(model), waves.size() - 1);
  const Message expected = msg("the outputs of stage {} are right", stage + 1);
  if (stage == waves[wave].stage) {
    if (auto violation = first_violation(task, model)) {
      return std::move(*violation);
    }
    if (auto unsettled = unsettled_group(task, model, wave + 1, expected)) {
      return std::move(*unsettled);
    }
  }
  if (stage >= waves[wave].stage && (wave + 1 < waves.size() || awaits_failover(task, model) ||
                                     awaits_response(model) || awaits_large_file(task, model))) {
    return not_reached(expected);
  }
  const auto first = std::ranges::find_if(model.records, &Fact::by_program);
  return pass_with(expected, {}, first != model.records.end() ? Witness(*first) : Witness());
}

template <size_t... Stages>
constexpr auto stage_checks(std::index_sequence<Stages...> /*stages*/) {
  return std::array{+[](const Model& model) { return judge_stage(model, Stages); }...};
}

Finding stays_in_scope(const Model& model) {
  Scope scope;
  for (const auto& [topic, partitions] : task_of(model.run).outputs) {
    scope.writes.push_back(topic);
  }
  scope.commits = scope.writes;
  for (const auto& [topic, partitions] : task_of(model.run).inputs) {
    scope.commits.push_back(topic);
  }
  // Kafka Streams commits the offsets of a KTable.
  for (const auto& [topic, partitions] : task_of(model.run).tables) {
    scope.commits.push_back(topic);
  }
  return *check_without_large_file(task_of(model.run), model,
                                   [&](const Model& rest) { return check_scope(rest, scope); });
}

template <bool IsTrial>
std::vector<Action> cue(const Model& model) {
  const Task& task = task_of(model.run);
  return due_actions(task, model, !first_violation(task, model), IsTrial);
}

// Builds the LabCode of one declarative lab, and owns the rules and texts that the LabCode points
// to.
class DeclaredLab {
 public:
  explicit DeclaredLab(LabFiles files)
      : files_(std::move(files)),
        task_(parse_task(files_.folder / "lab.toml", files_.declaration)) {
    for (const Stage& stage : task_.stages) {
      rules_.push_back(
          {next_rule_id(), stage.title, msgid("the program does not keep the lab's guarantee"),
           msgid("Each stage has new input and its own faults. The output topics must have the\n"
                 "records that the task names, and no others. An offset may be committed only\n"
                 "after the broker has confirmed its outputs, or in their transaction."),
           stage_checks(std::make_index_sequence<stages_max>()).at(rules_.size())});
    }
    rules_.push_back(
        {next_rule_id(), scope_sentence, scope_failure, scope_explanation, stays_in_scope});
    code_ = {.id = files_.id,
             .make_data = [this](uint64_t seed) { return data_of(seed); },
             .rules = rules_,
             .make_files = [this](uint64_t seed) { return large_file_of(task_of(data_of(seed))); },
             .cue = cue<false>,
             .idle_limit_s = task_.idle_limit_s,
             .trial_cue = cue<true>};
    code_.program_with_large_requests = large_file_program(task_);
    if (task_.has_fault("rejection")) {
      code_.planned_errors = rejection_texts;
    }
  }

  [[nodiscard]] const LabCode& code() const { return code_; }

 private:
  std::string_view next_rule_id() {
    return rule_ids_.emplace_back(fmt::format("{}.{}", files_.id, rule_ids_.size() + 1));
  }

  RunData data_of(uint64_t seed) {
    if (latest_.lab.empty() || latest_.seed != seed) {
      latest_ = generate_data(files_, task_, seed);
    }
    return latest_;
  }

  LabFiles files_;
  Task task_;
  std::deque<std::string> rule_ids_;
  std::vector<Rule> rules_;
  RunData latest_;
  LabCode code_;
};

}  // namespace

const LabCode* find_declared_lab(std::string_view id) {
  // Each command loads the catalog itself, and reports an error in it.
  static const auto catalog = load_catalog(Places().labs());
  static std::map<std::string, DeclaredLab> known;
  const LabFiles* lab = catalog ? find_by_name(*catalog, std::string(id)) : nullptr;
  return lab != nullptr && lab->id == id && !lab->declaration.empty()
             ? &known.try_emplace(lab->id, *lab).first->second.code()
             : nullptr;
}

}  // namespace kraftlab::declarative
