#include "labs/grader/verdict/ending.h"

#include <signal.h>
#include <string.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "labs/grader/course/solution_client.h"
#include "labs/grader/model/access_view.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/output_signs.h"
#include "labs/grader/verdict/planned_errors.h"
#include "labs/local/os/process.h"

namespace kraftlab {
namespace {

Message with_reading_advice(const Model& model, const Message& text) {
  return is_consumer_open(model)
             ? msg("{}. A consumer waits for new records forever: stop reading after the last one",
                   text)
             : text;
}

// Returns whether the process ended by itself with a signal or an error status that the lab does
// not plan for.
bool is_own_exit(const Model& model, const Start& start) {
  const int signal = signal_of(start.exit_code);
  // A worker that was replaced while it was suspended may have to exit with an error. That does not
  // apply to a step of a cluster lab, which nothing replaces.
  const bool may_be_replaced =
      (model.run.nodes.empty() || !model.run.services.empty()) &&
      find_program(model, start.act + 1, ProgramState::Is::Suspended) != nullptr;
  const bool is_our_doing =
      runs_until_stopped(model.run) && (signal == SIGTERM || signal == SIGKILL || may_be_replaced);
  return start.exit_code != 0 && !start.killed && !start.stopped && !start.idle &&
         !start.timed_out && !start.restarted && !is_our_doing &&
         !model.run.expects_errors_of(start.act);
}

bool has_ended_early(const Model& model, const Start& crashed) {
  const auto incarnation = &crashed - model.end->starts.data();
  const bool has_request = std::ranges::any_of(model.requests, [&](const Fact& request) {
    return request.by_program() && (request.incarnation < 0 || request.incarnation == incarnation);
  });
  const bool is_unflushed = std::ranges::any_of(
      model.topics, [&](const auto& one) { return has_closed_before_flush(model, one.first); });
  return !is_about_connecting(model.run) && !has_request && !is_unflushed;
}

void note_crash(const Model& model, const Start& start, Verdict& verdict) {
  const int signal = signal_of(start.exit_code);
  const ProgramError& error = verdict.error = model.end->error;
  verdict.ending = error.is_of_syntax ? Ending::DidNotCompile : Ending::Crashed;
  verdict.program = signal > 0 && sigabbrev_np(signal) != nullptr
                        ? joined({msg("it was killed by signal {} ({}) after {} ms", signal,
                                      std::string("SIG") + sigabbrev_np(signal), start.duration_ms),
                                  msg("read its error messages first")},
                                 "; ")
                        : msg("it ended with status {} after {} ms; read its error messages first",
                              start.exit_code, start.duration_ms);
  if (error.is_of_syntax && error.file.ends_with(".json")) {
    verdict.own_error = msg("{} is not valid JSON", error.file);
  } else if (error.is_of_syntax || signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE ||
             signal == SIGILL || error.text.starts_with("panic: runtime error")) {
    verdict.own_error = ending_text(verdict);
  }
}

void note_stop(const Model& model, TaskState task, Verdict& verdict) {
  const auto any = [&](bool Start::* why) { return std::ranges::any_of(model.end->starts, why); };
  const int64_t seconds = model.end->duration_ms / 1000;
  // A program that did not crash may still have printed an error: from a SQL statement, a thread, a
  // process that was restarted, or one that was stopped before its exit. That error is shown,
  // unless it is a Kafka error that may result from a planned error or a suspension.
  const std::string& text = model.end->error.text;
  const bool was_suspended = std::ranges::any_of(model.incarnations, [&](const Incarnation& one) {
    return find_program(model, one.program, ProgramState::Is::Suspended) != nullptr;
  });
  const bool may_follow_fault =
      (was_suspended || any(&Start::restarted)) &&
      (text.contains("KafkaE") || text.contains("kafka.errors") || text.contains("apache.kafka"));
  const LabCode* lab = find_lab(model.run.lab);
  const auto planned = lab != nullptr ? planned_errors_of(*lab, model.run) : PlannedErrors();
  if (task == TaskState::Undone && is_error_report(model.end->error, planned) &&
      !may_follow_fault) {
    verdict.error = model.end->error;
  }
  if (!any(&Start::idle) && !any(&Start::timed_out)) {
    verdict.ending = !any(&Start::stopped)     ? Ending::Exited
                     : task == TaskState::Done ? Ending::Finished
                                               : Ending::Stopped;
  } else if (task != TaskState::Done) {
    const bool is_stuck = task == TaskState::Undone && !model.end->was_advancing;
    verdict.ending = is_stuck ? Ending::Stuck : Ending::Stopped;
    verdict.program =
        any(&Start::timed_out)
            ? msg("it was stopped at the time limit, after {} s", seconds)
            : msg("it was stopped after {} s, because it made no more progress", seconds);
  } else {
    verdict.ending = Ending::Finished;
    if (!runs_until_stopped(model.run)) {
      verdict.program = with_reading_advice(
          model,
          msg("it did all of its work, but never exited, so the grader stopped it after {} s",
              seconds));
    }
  }
}

void note_blocked_exit(const Model& model, TaskState task, Verdict& verdict) {
  verdict.ending = task == TaskState::Done ? Ending::Finished : Ending::Stuck;
  verdict.error = model.end->error;
  verdict.program =
      msg("librdkafka cannot destroy a consumer while one of its messages exists. Keep each result "
          "of consume() in a std::unique_ptr<RdKafka::Message> that ends before the consumer");
}

// Blames the program's own error if it used a wrong option or address, or ended before its first
// request. Advice about Kafka would mislead after such an error.
void note_own_error(const Model& model, const Start* crashed, Verdict& verdict) {
  const auto address = model.end->unchecked.find(fixed_address_key);
  const bool has_fixed_address = address != model.end->unchecked.end() &&
                                 model.run.compose.empty() && !model.run.is_program_the_broker();
  const Message use_bootstrap =
      has_fixed_address
          ? msg("{} is not this run's broker. Take its address from $BOOTSTRAP", address->second)
          : Message();
  verdict.program = joined({use_bootstrap, verdict.program}, "; ");
  if (verdict.ended_early()) {
    return;
  }
  if (has_option_error(model.end->error.text)) {
    verdict.own_error = msg("a tool got a wrong option");
    verdict.error = model.end->error;
  } else if (has_fixed_address && std::ranges::none_of(model.requests, &Fact::by_program)) {
    verdict.own_error = msg("the program did not connect to $BOOTSTRAP");
    verdict.program = use_bootstrap;
    verdict.error = {};  // The printed error is about another broker, so it is not shown.
  } else if (crashed != nullptr && has_ended_early(model, *crashed)) {
    verdict.own_error = msg("the program ended before its first request");
  }
}

struct EndingWords {
  std::string_view name;
  const char* text;
};

// The rows are in the order of enum Ending.
constexpr auto ending_words = std::to_array<EndingWords>({
    {"unknown", nullptr},
    {"did-not-compile", msgid("the program does not compile")},
    {"could-not-start", msgid("the program could not start")},
    {"crashed", msgid("the program crashed")},
    {"exited", msgid("the program exited without an error")},
    {"finished", msgid("the program finished its work, and was stopped")},
    {"stuck", msgid("the program was stuck, and was stopped")},
    {"stopped", msgid("the program was stopped")},
});

}  // namespace

bool runs_until_stopped(const RunData& run) {
  return run.together || !run.nodes.empty();
}

bool is_about_connecting(const RunData& run) {
  return is_secured(run) || !run.compose.empty() || run.is_program_the_broker() ||
         !run.schemas.empty();
}

bool prevents_start(const Deed& deed) {
  using namespace action;
  return is_one_of<SettingsRefused, ComposeRefused, BrokerRefused, Missing, NoSandbox>(
      parse_action(deed.text));
}

bool has_exited_with_error(const Model& model) {
  return model.end && !model.end->starts.empty() && is_own_exit(model, model.end->starts.back());
}

bool has_crashed(const Model& model, const Incarnation& start) {
  return start.is == ProgramState::Is::Ended &&
         is_own_exit(model, {.act = start.program - 1, .exit_code = start.status});
}

bool has_closed_before_flush(const Model& model, const std::string& topic) {
  return model.end && is_closed_client_error(model.end->error.text) &&
         model.end->unchecked.contains(unflushed_write_key + topic);
}

bool is_consumer_open(const Model& model) {
  // An open consumer sends its next Fetch within this time.
  constexpr int64_t fetch_gap_us_max = 2'000'000;
  const auto last =
      std::ranges::find_if(model.fetches.rbegin(), model.fetches.rend(), &Fact::by_program);
  if (last == model.fetches.rend() || model.incarnations.empty() ||
      std::ranges::any_of(leaves_of(model),
                          [&](const Leave& one) { return one.frame > last->frame; })) {
    return false;
  }
  if (model.end) {
    return last->handled_us == 0 ||
           model.incarnations.back().ended_us - last->handled_us < fetch_gap_us_max;
  }
  const auto connection = model.connections.find(last->connection);
  return connection != model.connections.end() && !connection->second.is_closed;
}

Message likely_cause(const Model& model, const std::vector<Finding>& findings) {
  if (findings.empty()) {
    return {};
  }
  if (findings.back().is_diagnosed) {
    return findings.back().advice;
  }
  std::map<int, const Incarnation*> latest;
  for (const Incarnation& one : model.incarnations) {
    latest[one.program] = &one;
  }
  for (const auto& [program, one] : latest) {
    if (has_crashed(model, *one)) {
      return msg("program {} exited with status {}", program, one->status);
    }
  }
  const bool is_done =
      std::ranges::count(findings, Outcome::Pass, &Finding::outcome) == std::ssize(findings);
  if (!is_done && model.run.acts.size() <= 1 && !runs_until_stopped(model.run) &&
      is_consumer_open(model) && std::ranges::any_of(model.fetches, [](const Fetch& one) {
        return one.is_delivery() && one.next >= one.high_watermark;
      })) {
    return msg(
        "the consumer has got the last record, and is still open. Either its loop waits for more, "
        "or the program is busy elsewhere");
  }
  return {};
}

void note_ending(const Model& model, TaskState task, Verdict& verdict) {
  const std::vector<Start>& starts = model.end->starts;
  const auto found =
      std::ranges::find_if(starts, [&](const Start& one) { return is_own_exit(model, one); });
  const Start* crashed = found != starts.end() ? &*found : nullptr;
  if (crashed != nullptr) {
    note_crash(model, *crashed, verdict);
  } else if (std::ranges::count(starts, blocked_exit_status, &Start::exit_code) > 0) {
    note_blocked_exit(model, task, verdict);
  } else {
    note_stop(model, task, verdict);
  }
  if (task != TaskState::Done && std::ranges::any_of(model.deeds, prevents_start)) {
    verdict.ending = Ending::CouldNotStart;
  } else if (task != TaskState::Done) {
    note_own_error(model, crashed, verdict);
  }
}

std::string_view name(Ending ending) {
  return ending_words.at(std::to_underlying(ending)).name;
}

Ending ending_named(std::string_view word) {
  const auto* const found = std::ranges::find_if(
      ending_words, [&](const EndingWords& words) { return word == words.name; });
  return found != ending_words.end() ? static_cast<Ending>(found - ending_words.begin())
                                     : Ending::Unknown;
}

Message ending_text(const Verdict& verdict) {
  if (verdict.ended_early()) {
    return verdict.own_error;
  }
  const bool is_script = verdict.error.file == "run" || verdict.error.file.ends_with(".sh");
  return verdict.ending == Ending::DidNotCompile && is_script
             ? msg("the script has a syntax error")
             : Message(ending_words.at(std::to_underlying(verdict.ending)).text,
                       std::vector<Message>());
}

}  // namespace kraftlab
