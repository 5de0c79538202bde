#include "labs/grader/verdict/undone_work.h"

#include <algorithm>
#include <sstream>
#include <string>

#include "labs/grader/model/share_view.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/last_start.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab {
namespace {

// Returns as much of the text as fits into a headline, with single spaces between its words.
std::string first_words_of(const std::string& text) {
  constexpr size_t columns_max = 66;
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) {
    line += (line.empty() ? "" : " ") + word;
  }
  return columns_in(line) <= columns_max ? line : std::string(clipped(line, columns_max)) + "...";
}

// Returns the readable part of an error. confluent-kafka puts it last:
// KafkaError{code=...,val=...,str="..."}
std::string sentence_of(const ProgramError& error) {
  constexpr std::string_view before = ",str=\"";
  const size_t at = error.text.find(before);
  const std::string rest = at == std::string::npos ? "" : error.text.substr(at + before.size());
  return rest.empty() ? error.text : rest.substr(0, rest.rfind("\"}"));
}

bool error_names(const ProgramError& error, std::initializer_list<std::string_view> signs) {
  return std::ranges::any_of(signs,
                             [&](std::string_view sign) { return error.text.contains(sign); });
}

// Returns whether the error is one that no broker can cause: a wrong name or type, or a setting
// that the client rejects.
bool is_programming_error(const ProgramError& error) {
  return error_names(error,
                     {"NameError", "UnboundLocalError", "ModuleNotFoundError", "ImportError",
                      "FileNotFoundError", "AttributeError", "TypeError", "onfiguration property",
                      "_INVALID_ARG", "ConfigException", "KafkaConfigurationError", "blocked: "});
}

// Returns whether the error is an exception of Python, Java or C++ itself, and does not wrap a
// Kafka client's error.
bool is_builtin_error(const ProgramError& error) {
  const bool is_of_python =
      error.text.substr(0, error.text.find_first_of(".: ")).ends_with("Error");
  return (is_of_python || error_names(error, {"java.lang.", "what():", "zlib.error", "gzip.",
                                              "struct.error", "json.decoder."})) &&
         !error_names(error, {"Kafka", "kafka", "Broker: ", "Local: ", "Timeout", "Connection"});
}

bool has_got_input(const Model& model) {
  return !acquisitions_of(model).empty() ||
         std::ranges::any_of(model.fetches, [](const Fetch& fetch) {
           return fetch.by_program() && fetch.is_delivery();
         });
}

// Returns whether the error kept the program from meeting the rule, instead of being a result of
// what the rule found.
bool error_precedes_rule(const Model& model, const ProgramError& error, const Finding& finding) {
  const bool has_begun = !finding.saw.frames().empty() || has_got_input(model) ||
                         !model.run.database.schema.empty() ||
                         std::ranges::any_of(model.records, &Fact::by_program);
  if (is_programming_error(error) || !finding.fault.empty()) {
    return is_programming_error(error);
  }
  return is_about_connecting(model.run) ? is_builtin_error(error) && !has_begun
                                        : is_builtin_error(error) || !has_begun;
}

}  // namespace

bool lead_with_error(const Model& model, const ProgramError& error, Finding& finding) {
  const bool is_unsent = !finding.records.empty() && finding.records[0].frame == 0;
  const bool is_settled = finding.final && !is_unsent;
  if (finding.waits_at_end || !finding.question.empty() ||
      (is_settled && !judged_frames_of(finding).empty())) {
    return false;
  }
  const bool precedes = error_precedes_rule(model, error, finding);
  const bool leads = precedes || (!is_settled && finding.fault.empty());
  if (leads) {
    finding.headline = msg("the program failed: {}", first_words_of(sentence_of(error)));
  }
  if (precedes && !finding.is_diagnosed) {
    finding.advice = msg("fix the program's own error first");
    finding.names = {};
  }
  return leads;
}

Message advice_for_unhandled(const Model& model, Message if_absent) {
  if (!model.end) {
    return {};
  }
  Verdict ended;
  note_ending(model, TaskState::Undone, ended);
  if (ended.crashed()) {
    return msg("fix the program's own error first");
  }
  if (Message obstacle = obstacle_of_last_start(model); !obstacle.empty()) {
    return obstacle;
  }
  const bool has_left = std::ranges::any_of(model.end->starts, [&](const Start& start) {
    return runs_until_stopped(model.run) && start.exit_code == 0 && !start.idle &&
           !start.timed_out && !start.restarted;
  });
  return ended.ending == Ending::Stuck && !has_left && has_got_input(model)
             ? last_steps_of_last_start(model)
             : if_absent;
}

}  // namespace kraftlab
