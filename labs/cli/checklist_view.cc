// The checklist in the terminal and on the page. Both show the checks of the latest grade.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <climits>
#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>

#include "broker/base/text.h"
#include "labs/cli/checklist.h"
#include "labs/cli/command_kit.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// The file with the latest grade's checks is one JSON object of strings: "ID" has a check's state,
// "ID LANGUAGE" its facts, "failed" the deciding rule, "ending" how the program ended,
// "own_error" whether it failed by itself, and "wrong_answers" names with blanks between them. Only
// kept_checks() and keep_checks() know these keys.
fs::path kept_checks_file(const Places& places, const LabFiles& lab) {
  return places.state / "checks" / (lab.id + ".json");
}

// In a check's facts, this character is before and after the number of each frame.
constexpr std::string_view frame_mark = "\x1f";

struct KeptCheck {
  CheckState state = CheckState::NotReached;
  std::string facts = {};  // The check's details, in the reader's language.
};

// What the learner's latest grade showed.
struct KeptChecks {
  std::string failed_rule;
  bool has_crashed = false;
  bool has_own_error = false;  // It crashed, did not compile, or printed an error of its own.
  std::vector<std::string> wrong_answers;
  std::map<std::string, KeptCheck> by_id = {};

  [[nodiscard]] KeptCheck of(const std::string& id) const {
    return by_id.contains(id) ? by_id.at(id) : KeptCheck();
  }
};

// Reads the latest grade's checks. If the file is unreadable, no check counts as reached.
KeptChecks kept_checks(const Places& places, const LabFiles& lab) {
  const nlohmann::json file = parse_json(read_file(kept_checks_file(places, lab)));
  const auto text = [&](const std::string& key, const std::string& otherwise = "") {
    return file.contains(key) && file[key].is_string() ? file[key].get<std::string>() : otherwise;
  };
  KeptChecks kept{.failed_rule = text("failed"),
                  .has_crashed = text("ending") == name(Ending::Crashed),
                  .has_own_error = text("own_error") == "yes",
                  .wrong_answers = split_at(' ', text("wrong_answers"))};
  std::erase(kept.wrong_answers, "");
  for (const auto& entry : file.items()) {
    const std::string& id = entry.key();
    for (const CheckState state : {CheckState::NotReached, CheckState::Met, CheckState::NotMet}) {
      if (text(id) == name(state)) {
        kept.by_id[id] = {state, text(id + " " + places.language, text(id + " en"))};
      }
    }
  }
  return kept;
}

struct ShownCheck {
  std::string id;
  std::string text;
  CheckState state = CheckState::NotReached;
  std::vector<std::string> detail;  // Every second piece is the number of a frame.

  [[nodiscard]] std::string plain_detail() const { return fmt::to_string(fmt::join(detail, "")); }
};

std::vector<ShownCheck> shown_checks(const Places& places, const LabFiles& lab,
                                     const Checklist& list, size_t at) {
  const KeptChecks kept = kept_checks(places, lab);
  const Translation words = translation_of(places, &lab);
  std::vector<std::string> ids = list.steps[at].checks;
  for (const auto& [id, check] : kept.by_id) {
    if (check.state == CheckState::NotMet && std::ranges::count(ids, id) == 0 &&
        step_of_check(list.steps, id) == at &&
        (id == kept.failed_rule || std::ranges::count(list.steps[at].independent, id) > 0)) {
      ids.push_back(id);
    }
  }
  std::vector<ShownCheck> checks;
  for (const std::string& id : ids) {
    const bool is_obvious =
        id == started_check && (!kept.by_id.contains(id) || list.states[at] == StepState::Done);
    if (list.steps[at].is_graded && !is_obvious) {
      checks.push_back({.id = id,
                        .text = words(sentence_of_check(lab.id, id).value_or(id)),
                        .state = kept.of(id).state,
                        .detail = split_at(frame_mark.front(), kept.of(id).facts)});
    }
  }
  return checks;
}

void print_check(const ShownCheck& check, size_t indent) {
  std::pair look("○", "2");
  if (check.state == CheckState::Met) {
    look = {"✓", "32"};
  } else if (check.state == CheckState::NotMet) {
    look = {"✕", "31"};
  }
  const std::string detail = check.plain_detail();
  const std::string text = check.text + (detail.empty() ? "" : ": ") + detail;
  fmt::print("{:{}}{} {}\n", "", indent, styled(look.second, look.first),
             folded(text, columns_of_output(), indent + 2));
}

// Returns the step's sign in the checklist, and its terminal style (an SGR parameter).
std::pair<const char*, const char*> look_of_step(const Checklist& list, int at) {
  if (list.awaits_look(at + 1)) {
    return {"?", "1"};
  }
  if (list.is_done(at + 1)) {
    return {"✓", "32"};
  }
  if (at == list.done) {
    return {"→", "1"};
  }
  return list.states[at] == StepState::Broken ? std::pair("✕", "31") : std::pair(" ", "2");
}

void print_example(const std::string& example, size_t indent) {
  if (example.empty()) {
    return;
  }
  fmt::print("\n");
  for (const std::string& line : split_at('\n', std::string(kafka::trim(example)))) {
    fmt::print("{:{}}{}\n", "", indent + 2, line);
  }
  fmt::print("\n");
}

// The first line of the learner's files that matches, or null.
nlohmann::json first_line_with(const RE2& pattern, const fs::path& work) {
  constexpr uintmax_t source_bytes_max = 1U << 20U;
  for (const std::string& name : source_files_in(work)) {
    const fs::path file = work / name;
    if (std::error_code error; file.filename().string().starts_with('.') || name.ends_with(".md") ||
                               !fs::is_regular_file(file, error) ||
                               fs::file_size(file, error) > source_bytes_max) {
      continue;
    }
    std::ifstream lines(file);
    int number = 1;
    for (std::string line; std::getline(lines, line); ++number) {
      if (RE2::PartialMatch(line, pattern)) {
        return {{"file", name}, {"line", number}};
      }
    }
  }
  return nullptr;
}

nlohmann::json place_of_todo(const Checklist& list, const fs::path& work) {
  if (list.done == std::ssize(list.steps)) {
    return nullptr;
  }
  const std::vector<std::string> patterns = {fmt::format(R"(TODO {}\b)", list.done + 1),
                                             list.steps[list.done].todo, "TODO"};
  nlohmann::json place;
  for (const std::string& pattern : patterns) {
    if (place.is_null() && !pattern.empty()) {
      place = first_line_with(pattern, work);
    }
  }
  return place;
}

// The step that each run completed.
nlohmann::json steps_by_run(const Checklist& list, const Progress& progress,
                            const std::string& lab) {
  nlohmann::json steps = nlohmann::json::object();
  // Release 0.6 stored only these runs, by rule. Later releases store the step itself.
  for (const auto& [rule, run] : progress.step_runs(lab)) {
    if (const auto step = std::ranges::find(list.steps, rule, &LabStep::verdict);
        step != list.steps.end()) {
      steps[run] = step - list.steps.begin() + 1;
    }
  }
  for (const auto& [run, step] : progress.completed_steps(lab)) {
    steps[run] = number_in(step, 1, INT_MAX).value_or(1);
  }
  return steps;
}

}  // namespace

bool keep_checks(const Places& places, const LabFiles& lab, const Checklist& list,
                 const Verdict& verdict) {
  const Finding* failed = verdict.decisive();
  nlohmann::json kept = {
      {"failed", failed != nullptr ? failed->rule : ""},
      {"ending", name(verdict.ending)},
      {"own_error", verdict.crashed() || verdict.is_own_error ? "yes" : "no"},
      {"wrong_answers", fmt::format("{}", fmt::join(only_wrong_answers(verdict), " "))}};
  const auto results = check_results(list.steps, verdict);
  std::vector<std::string> languages = translated_languages();
  languages.emplace_back("en");
  for (Places reader = places; const std::string& language : languages) {
    reader.language = language;
    const Translation words = translation_of(reader, &lab);
    for (const auto& [id, result] : results) {
      kept[id] = name(result.state);
      kept[fmt::format("{} {}", id, language)] = words(result.facts, frame_mark);
    }
  }
  const fs::path file = kept_checks_file(places, lab);
  std::error_code ignored;  // If the folder cannot be created, the write below reports the error.
  fs::create_directories(file.parent_path(), ignored);
  return replace_file(file, json_line(kept)).has_value();
}

bool has_state(const Places& places, const LabFiles& lab, const std::string& check,
               CheckState state) {
  return kept_checks(places, lab).of(check).state == state;
}

bool forget_steps(const Places& places, const LabFiles& lab) {
  std::error_code error;
  fs::remove(kept_checks_file(places, lab), error);
  Progress progress = progress_of(places);
  return !error && progress.note_step_states(lab.id, {std::string(name(StepState::Todo))}) &&
         progress.note_failed_rule(lab.id, "") && progress.note_lesson_run(lab.id, "") &&
         progress.note_stage(lab.id, 1);
}

void print_checklist(const Places& places, const LabFiles& lab, const Checklist& list) {
  for (int at = 0; at < std::ssize(list.texts); ++at) {
    const auto [sign, style] = look_of_step(list, at);
    const std::string head = fmt::format("{} {}. ", sign, at + 1);
    const size_t indent = columns_in(head);
    const NumberedItem& item = list.texts[at];
    const bool is_about_this_run =
        list.awaits_look(at + 1) || (at + 1 == list.done && list.steps[at].reviews_run);
    const bool is_next = at >= list.done && at < list.next_graded;
    const bool is_whole = is_about_this_run || is_next;
    std::string text = is_whole || item.title.empty() ? item.text : item.title;
    text = folded(text, columns_of_output(), indent + (is_whole ? 0 : 2));
    if (!is_whole && text.contains('\n')) {
      text = text.substr(0, text.find('\n')) + " …";
    }
    fmt::print("{}\n", styled(style, head + text));
    if (is_next) {
      print_example(item.example, indent);
    }
    if (is_next || list.states[at] == StepState::Broken) {
      for (const ShownCheck& check : shown_checks(places, lab, list, at)) {
        print_check(check, indent);
      }
    }
  }
}

// The first rule that fails decides the verdict, but rules are not in the order of the steps. After
// a crash, the verdict is about the program's own error.
std::string earlier_step_first(const Places& places, const LabFiles& lab, const Checklist& list) {
  const KeptChecks kept = kept_checks(places, lab);
  const CheckState not_met = CheckState::NotMet;
  const size_t step = step_of_check(list.steps, kept.failed_rule);
  if (kept.has_crashed || kept.of(kept.failed_rule).state != not_met ||
      std::cmp_less_equal(step, list.done) ||
      // The failed rule belongs to no single step.
      std::ranges::count(list.steps[step].checks, kept.failed_rule) == 0 ||
      std::ranges::count(shown_checks(places, lab, list, list.done), not_met, &ShownCheck::state) ==
          0) {
    return {};
  }
  return translation_of(places, &lab)(
      msg("Finish step {} first. The verdict below is about step {}.", list.done + 1, step + 1));
}

nlohmann::json checklist_json(const Places& places, const LabFiles& lab, const Checklist& list) {
  nlohmann::json checklist = nlohmann::json::array();
  std::vector<std::string> texts;
  for (size_t at = 0; at < list.steps.size(); ++at) {
    const NumberedItem& item = list.texts[at];
    texts.push_back(item.text);
    nlohmann::json checks = nlohmann::json::array();
    for (const ShownCheck& check : shown_checks(places, lab, list, at)) {
      checks.push_back({{"id", check.id},
                        {"text", check.text},
                        {"state", name(check.state)},
                        {"detail", check.plain_detail()},
                        {"linked", check.detail}});
    }
    checklist.push_back({{"state", name(list.states[at])},
                         {"checks", checks},
                         {"needs_edit", list.steps[at].needs_edit},
                         {"title", item.title},
                         {"example", item.example},
                         {"example_language", item.language}});
  }
  const Progress progress = progress_of(places);
  const KeptChecks kept = kept_checks(places, lab);
  return {{"steps", texts},
          {"checklist", checklist},
          {"steps_done", list.done},
          {"next_graded_step", list.next_graded},
          {"earlier_step_first", earlier_step_first(places, lab, list)},
          {"steps_error", error_in_checklist(lab, list)},
          {"step_runs", steps_by_run(list, progress, lab.id)},
          {"lesson_run", progress.lesson_run(lab.id)},
          {"todo", place_of_todo(list, places.work() / lab.work_name())},
          {"has_own_error", kept.has_own_error},
          {"wrong_answers", kept.wrong_answers}};
}

}  // namespace kraftlab
