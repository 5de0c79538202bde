// Decides a verdict: the rules of the run's lab, in order, over its history (rule.h).
#include <signal.h>
#include <string.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "labs/grader/course/solution_client.h"
#include "labs/grader/course/startable.h"
#include "labs/grader/model/access_view.h"
#include "labs/grader/verdict/disturbances.h"
#include "labs/grader/verdict/error_probe.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab {

const Rule* find_rule(std::string_view rule_id) {
  if (const LabCode* lab = find_lab(rule_id.substr(0, rule_id.find('.')))) {
    for (const Rule& rule : lab->rules) {
      if (rule.id == rule_id) {
        return &rule;
      }
    }
  }
  return nullptr;
}

namespace {

// A run that passed every rule without its fault has shown nothing.
void note_unfired_fault(const History& history, Verdict& verdict) {
  for (size_t i = 0; i < history.run.faults.size(); ++i) {
    if (verdict.outcome == Outcome::Pass && history.fault(i) == nullptr) {
      verdict.outcome = Outcome::Inconclusive;
      verdict.trouble = msg("the planned fault \"{}\" did not fire", history.run.faults[i]);
    }
  }
}

// What is not known cannot be held against anybody.
void note_cut_request(const History& history, Verdict& verdict) {
  for (const Exchange& exchange : history.exchanges) {
    if (verdict.outcome == Outcome::Fail && exchange.cut) {
      verdict.outcome = Outcome::Inconclusive;
      verdict.yours_to_mend = true;
      verdict.trouble =
          msg("frame {} is a request of {} KB, too large to record in full: send smaller requests",
              exchange.frame, exchange.request.size() / 1024);
    }
  }
}

// What is missing might have come a moment later, and what is late may be late because of the machine.
void note_slow_run(const Model& model, const RunEnd& end, Verdict& verdict) {
  if (verdict.outcome != Outcome::Fail) {
    return;
  }
  if (end.stalled_ms > 0 && (end.timed_out || find_rule(verdict.decisive()->rule)->is_timed)) {
    verdict.trouble =
        msg("the program could not run for {} of {} ms, because it was suspended or this machine "
            "is too busy. So the run cannot show whether it meets the deadlines",
            end.stalled_ms, end.duration_ms);
  } else if (end.was_advancing) {
    verdict.trouble =
        msg("the program was still making progress at the time limit. Either this machine is too "
            "busy, or the program waits longer than it must");
  } else if (Message failover = unplanned_failover(model); !failover.empty()) {
    verdict.trouble = std::move(failover);
  } else {
    return;
  }
  verdict.outcome = Outcome::Inconclusive;
  verdict.is_of_time = true;
  verdict.findings.clear();
}

// A program that the machine could not start has broken no rule.
void note_failed_start(const History& history, Verdict& verdict) {
  for (const Deed& deed : history.deeds) {
    const auto missing = action_in<action::Missing>(deed);
    const auto no_sandbox = action_in<action::NoSandbox>(deed);
    if (verdict.outcome == Outcome::Pass || !(missing || no_sandbox)) {
      continue;
    }
    verdict.trouble = missing ? msg("the program needs {}, which is not installed. Run: {}",
                                    missing->what, missing->remedy)
                              : msg("the sandbox did not start: {}", no_sandbox->why);
    verdict.outcome = Outcome::Inconclusive;
    verdict.is_of_machine = true;
    verdict.findings.clear();
  }
}

// A file may lack what every real run has: an entry that another refers to, a part of a request.
Finding finding_of(const LabCode& lab, const Rule& rule, const Model& model,
                   const std::optional<Model>& before_probe) {
  try {
    if (!before_probe || lab.error_probe == nullptr || &rule == &lab.rules.back()) {
      return rule.check(model);  // the last rule is about the scope, which the probe keeps, too
    }
    const Finding finding = rule.check(*before_probe);
    return finding.outcome == Outcome::Pass && rule.id == lab.error_probe->rule
               ? check_error_probe(*lab.error_probe, model).value_or(finding)
               : finding;
  } catch (const std::logic_error&) {  // at(), substr() and stoi()
    return {.outcome = Outcome::Inconclusive,
            .saw = msg("the evidence lacks something that rule {} needs", rule.id)};
  }
}

void spell_terms(Finding& finding, Client client) {
  std::vector<Message> names;
  for (const Term* term : finding.advice.spell_for(client)) {
    names.push_back(msg("{} is {}", term->usual, term->in(client)));
  }
  finding.names = names.empty() ? Message() : msg("in {}: {}", name(client), joined(names, ", "));
}

Outcome outcome_of(const std::vector<Finding>& findings) {
  Outcome outcome = Outcome::Pass;
  for (const Finding& finding : findings) {
    if (finding.is_unreached) {
      outcome = Outcome::Inconclusive;
    } else if (finding.outcome != Outcome::Pass) {
      return finding.outcome;
    }
  }
  return outcome;
}

struct OddEnd {
  Message text;
  const Start* crashed = nullptr;
};

// The first start that did not end as a program should: by a signal, with a status, or at a
// limit. Programs that run together are stopped by the grader when all is decided: not that.
OddEnd odd_end(const History& history) {
  const bool stopped_by_us = history.run.together || !history.run.nodes.empty();
  for (const Start& start : history.end->starts) {
    const bool was_suspended =
        find_program(history, start.act + 1, ProgramState::Is::Suspended) != nullptr;
    if ((was_suspended && stopped_by_us) || start.restarted ||
        history.run.expects_errors_of(start.act)) {
      continue;  // a rule says how it should end
    }
    const int signal = signal_of(start.exit_code);
    if (start.killed || start.stopped || start.idle || start.timed_out || start.exit_code == 0 ||
        (stopped_by_us && (signal == SIGTERM || signal == SIGKILL))) {
      continue;
    }
    if (signal > 0 && sigabbrev_np(signal) != nullptr) {
      return {msg("it was killed by signal {} ({}) after {} ms", signal,
                  std::string("SIG") + sigabbrev_np(signal), start.duration_ms),
              &start};
    }
    return {msg("it ended with status {} after {} ms; read its error messages first",
                start.exit_code, start.duration_ms),
            &start};
  }
  const int64_t seconds = history.end->duration_ms / 1000;
  if (std::ranges::any_of(history.end->starts, &Start::timed_out)) {
    return {msg("it was stopped at the time limit, after {} s", seconds)};
  }
  if (std::ranges::any_of(history.end->starts, &Start::idle)) {
    return {msg("it was stopped after {} s, because it made no more progress", seconds)};
  }
  return {};
}

// In some labs, connecting is the lesson, or the program sends no requests, or asks a registry first. There the rules know more
// than the program's error.
bool has_ended_early(const Model& model, const Start& crashed) {
  const auto incarnation = &crashed - model.end->starts.data();
  const bool has_request = std::ranges::any_of(model.requests, [&](const Fact& request) {
    return request.by_program() && (request.incarnation < 0 || request.incarnation == incarnation);
  });
  const bool is_about_connecting = is_secured(model.run) || !model.run.compose.empty() ||
                                   model.run.is_program_the_broker() || !model.run.schemas.empty();
  return !is_about_connecting && !has_request;
}

// As much of it as fits into a headline, with single blanks.
std::string first_words_of(const std::string& text) {
  constexpr size_t columns_max = 66;
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) {
    line += (line.empty() ? "" : " ") + word;
  }
  return columns_in(line) <= columns_max ? line : std::string(clipped(line, columns_max)) + "...";
}

// A program that exits with an error leaves its work undone, so the error is the headline. That does
// not hold for a wrong record that it wrote before, or for its reaction to a planned fault.
void lead_with_error(const ProgramError& error, Finding& finding) {
  const bool is_unsent = !finding.records.empty() && finding.records[0].frame == 0;
  if (error.text.empty() || !finding.fault.empty() || finding.waits_at_end ||
      (finding.final && !is_unsent)) {
    return;
  }
  finding.headline = msg("the program failed: {}", first_words_of(error.text));
  constexpr std::array not_about_kafka = {"NameError", "UnboundLocalError", "ModuleNotFoundError",
                                          "ImportError", "FileNotFoundError"};
  if (std::ranges::any_of(not_about_kafka,
                          [&](auto* name) { return error.text.starts_with(name); })) {
    finding.advice = msg("fix the program's own error first");
    finding.names = {};
  }
}

// Programs that run together, or on a cluster, are meant to run until the grader stops them.
void note_missing_exit(const Model& model, Verdict& verdict) {
  const bool was_stopped = std::ranges::any_of(
      model.end->starts, [](const Start& start) { return start.idle || start.timed_out; });
  if (was_stopped && !verdict.crashed && !model.run.together && model.run.nodes.empty()) {
    verdict.program =
        msg("it did all of its work, but never exited, so the grader stopped it after {} s",
            model.end->duration_ms / 1000);
    if (std::ranges::any_of(model.fetches, &Fact::by_program)) {
      verdict.program =
          msg("{}. A consumer waits for new records forever: stop reading after the last one",
              verdict.program);
    }
  }
}

// Advice about Kafka would mislead after an ordinary programming error.
void note_own_error(const Model& model, const Start* crashed, Verdict& verdict) {
  const auto address = model.end->unchecked.find(fixed_address_key);
  const bool has_fixed_address = address != model.end->unchecked.end() &&
                                 model.run.compose.empty() && !model.run.is_program_the_broker();
  const int signal = crashed != nullptr ? signal_of(crashed->exit_code) : 0;
  const Message use_bootstrap =
      has_fixed_address
          ? msg("{} is not this run's broker. Take its address from $BOOTSTRAP", address->second)
          : Message();
  verdict.program = joined({use_bootstrap, verdict.program}, "; ");
  if (verdict.error.is_of_syntax) {
    verdict.own_error = verdict.error.file.ends_with(".json")
                            ? msg("{} is not valid JSON", verdict.error.file)
                            : msg("the program does not compile");
  } else if (signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGILL ||
             verdict.error.text.starts_with("panic: runtime error")) {
    verdict.own_error = msg("the program crashed");
  } else if (model.end->error.text.contains(unknown_option_text)) {
    verdict.own_error = msg("a tool got a wrong option");
    verdict.error = model.end->error;
  } else if (has_fixed_address && std::ranges::none_of(model.requests, &Fact::by_program)) {
    verdict.own_error = msg("the program did not connect to $BOOTSTRAP");
    verdict.program = use_bootstrap;
    verdict.crashed = false;
    verdict.error = {};  // it is about another broker
  } else if (crashed != nullptr && has_ended_early(model, *crashed)) {
    verdict.own_error = msg("the program ended before its first request");
  }
  verdict.ended_early = !verdict.own_error.empty();
  if (!verdict.ended_early && !model.run.is_program_the_broker()) {
    lead_with_error(verdict.error,
                    *std::ranges::find(verdict.findings, Outcome::Fail, &Finding::outcome));
  }
}

}  // namespace

Standing standing_of(const Model& model) {
  const LabCode* lab = find_lab(model.run.lab);
  Standing standing{lab != nullptr ? Outcome::Pass : Outcome::Inconclusive};
  const auto before_probe = before_error_probe(model);
  for (size_t i = 0; lab != nullptr && i < lab->rules.size(); ++i) {
    Finding finding = finding_of(*lab, lab->rules[i], model, before_probe);
    spell_terms(finding, model.client);
    if (finding.outcome != Outcome::Pass && !finding.is_unreached) {
      return {finding.final ? Outcome::Fail : Outcome::Inconclusive, finding.expected,
              finding.waits_at_end ? finding.advice : Message()};
    }
    if (finding.is_unreached && standing.awaited.empty()) {
      standing = {Outcome::Inconclusive, finding.expected};
    }
  }
  for (size_t i = 0; i < model.run.faults.size(); ++i) {
    standing.outcome = model.fault(i) != nullptr ? standing.outcome : Outcome::Inconclusive;
  }
  if (lab != nullptr && lab->error_probe != nullptr) {
    standing.probe = probe_actions(*lab->error_probe, model);
  }
  return standing;
}

Verdict judge(const History& history, std::string run_id) {
  Verdict verdict{.lab = history.run.lab,
                  .title = {},
                  .seed = history.run.seed,
                  .run_id = std::move(run_id),
                  .outcome = Outcome::Inconclusive,
                  .findings = {},
                  .trouble = {},
                  .yours_to_mend = false,
                  .program = {}};
  const LabCode* lab = find_lab(history.run.lab);
  if (lab == nullptr) {
    verdict.trouble =
        msg("the evidence is from lab {}, which this version does not have", history.run.lab);
  } else if (!history.end) {
    verdict.trouble = msg("the evidence has no end: the run was cut short");
  } else if (history.full) {
    verdict.trouble =
        msg("the run produced more evidence than the grader keeps, so it cannot be judged");
  } else {
    const Model model = model_of(history);
    const auto before_probe = before_error_probe(model);
    for (const Rule& rule : lab->rules) {
      Finding finding = finding_of(*lab, rule, model, before_probe);
      finding.rule = rule.id;
      finding.sentence = rule.sentence;
      if (finding.outcome != Outcome::Fail) {
        finding.headline = {};
      } else if (finding.headline.empty()) {
        finding.headline = Message(rule.failure, std::vector<Message>());
      }
      spell_terms(finding, model.client);
      verdict.findings.push_back(std::move(finding));
    }
    verdict.outcome = outcome_of(verdict.findings);
    const Model& task = before_probe ? *before_probe : model;  // an exit in the probe is no error
    const OddEnd odd = odd_end(task);
    verdict.program = joined({restart_after_hang(model), odd.text}, "; ");
    verdict.crashed = odd.crashed != nullptr;
    verdict.error = verdict.crashed ? history.end->error : ProgramError();
    verdict.has_plain_picture = lab->has_plain_picture;
    note_unfired_fault(history, verdict);
    note_slow_run(model, *history.end, verdict);
    note_cut_request(history, verdict);
    note_failed_start(history, verdict);
    if (verdict.outcome == Outcome::Fail) {
      note_own_error(task, odd.crashed, verdict);
    } else if (verdict.outcome == Outcome::Pass) {
      note_missing_exit(task, verdict);
    }
  }
  return verdict;
}

}  // namespace kraftlab
