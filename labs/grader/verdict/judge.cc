// Decides a verdict: the rules of the run's lab, in order, over its history (rule.h).
#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/disturbances.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/error_probe.h"
#include "labs/grader/verdict/full_run.h"
#include "labs/grader/verdict/last_start.h"
#include "labs/grader/verdict/output_signs.h"
#include "labs/grader/verdict/rule.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/grader/verdict/undone_work.h"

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

// Turns a PASS into INCONCLUSIVE if a planned fault did not fire, because such a run proves
// nothing.
void note_unfired_fault(const History& history, Verdict& verdict) {
  for (size_t i = 0; i < history.run.faults.size(); ++i) {
    if (verdict.outcome == Outcome::Pass && history.fault(i) == nullptr) {
      verdict.outcome = Outcome::Inconclusive;
      verdict.trouble = msg("the planned fault \"{}\" did not fire", history.run.faults[i]);
    }
  }
}

// Returns whether the verdict's failed rule was broken beyond repair before this frame.
bool has_failed_before(const Model& model, uint64_t frame, const Verdict& verdict) {
  History before{.run = model.run, .connections = model.connections};
  before.exchanges.assign(model.exchanges.begin(),
                          model.exchanges.begin() + static_cast<ptrdiff_t>(frame - 1));
  const auto is_earlier = [&](const auto& one) { return one.after_frame < frame; };
  std::ranges::copy_if(model.deeds, std::back_inserter(before.deeds), is_earlier);
  std::ranges::copy_if(model.events, std::back_inserter(before.events), is_earlier);
  const Standing standing = standing_of(model_of(std::move(before)));
  return standing.outcome == Outcome::Fail &&
         std::ssize(standing.findings) == verdict.decisive() - verdict.findings.data() + 1;
}

// Turns a FAIL into INCONCLUSIVE if a request was too large to record in full, because the rules
// could not see all that the program sent.
void note_cut_request(const Model& model, int excused_program, Verdict& verdict) {
  const auto cut = std::ranges::find_if(model.exchanges, [&](const Exchange& exchange) {
    return exchange.cut &&
           (excused_program == 0 || model.fact_of(exchange).program != excused_program);
  });
  if (verdict.outcome == Outcome::Fail && cut != model.exchanges.end() &&
      !has_failed_before(model, cut->frame, verdict)) {
    verdict.outcome = Outcome::Inconclusive;
    verdict.trouble_source = TroubleSource::Program;
    verdict.trouble =
        msg("frame {} is a request of {} KB, too large to record in full: send smaller requests",
            cut->frame, cut->request.size() / 1024);
  }
}

// Turns a FAIL into INCONCLUSIVE if time may be the cause: a missing record might have come a
// moment later, and a busy machine may have made the program late.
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
  verdict.trouble_source = TroubleSource::Time;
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
    verdict.trouble_source = TroubleSource::Machine;
    verdict.findings.clear();
  }
}

// Applies one rule. An evidence file may lack what every real run has, such as an entry that
// another refers to, or a part of a request. The finding is then inconclusive.
Finding finding_of(const LabCode& lab, const Rule& rule, const Model& model,
                   const std::optional<Model>& before_probe) {
  try {
    if (lab.error_probe == nullptr || &rule == &lab.rules.back()) {
      // A lab's last rule forbids changes outside the task, and also applies during the error
      // probe.
      return rule.check(model);
    }
    const Finding finding = rule.check(before_probe ? *before_probe : model);
    return finding.outcome == Outcome::Pass && rule.id == lab.error_probe->rule
               ? check_error_probe(*lab.error_probe, model).value_or(finding)
               : finding;
  } catch (const std::logic_error&) {
    // at(), substr() and stoi() throw this when a rule reads incomplete evidence.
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

// Replaces the advice for a stuck service with what blocked its last start. The rules explain a
// missing record by the start that handled it, but a later start may be the one that hangs.
void explain_stuck_service(const Model& model, Finding& failed) {
  if (model.run.services.empty() || failed.final || failed.is_diagnosed) {
    return;
  }
  if (Message obstacle = obstacle_of_last_start(model); !obstacle.empty()) {
    failed.advice = std::move(obstacle);
    failed.names = {};
  }
}

void explain_ending(const Model& model, Verdict& verdict) {
  note_ending(model,
              verdict.outcome == Outcome::Pass   ? TaskState::Done
              : verdict.outcome == Outcome::Fail ? TaskState::Undone
                                                 : TaskState::Unknown,
              verdict);
  if (verdict.outcome == Outcome::Fail && verdict.ending == Ending::Stuck) {
    explain_stuck_service(model,
                          *std::ranges::find(verdict.findings, Outcome::Fail, &Finding::outcome));
  }
  if (verdict.outcome != Outcome::Fail) {
    verdict.own_error = {};
  } else if (verdict.ended_early()) {
    verdict.is_own_error = true;
  } else if (!verdict.error.text.empty() && !model.run.is_program_the_broker()) {
    Finding& failed = *std::ranges::find(verdict.findings, Outcome::Fail, &Finding::outcome);
    verdict.is_own_error = lead_with_error(model, verdict.error, failed);
  } else if (unflushed_records_in(model.end->error.text) > 0 &&
             std::ranges::count(verdict.decisive()->records, -1, &FoundRecord::offset) > 0) {
    verdict.error = model.end->error;
  }
}

// Lets the error probe run although ErrorProbe::later_rule fails, because the probe tests an
// earlier step. The last finding of `standing` is that rule's failure.
void probe_despite_failure(const ErrorProbe& probe, const Model& model, bool has_begun,
                           Standing& standing) {
  const auto unreached = std::ranges::find_if(standing.findings, &Finding::is_unreached);
  const bool is_running =
      std::ranges::count(model.incarnations, INT64_MAX, &Incarnation::ended_us) > 0;
  if (!has_begun && (!is_running || unreached != standing.findings.end())) {
    return;
  }
  standing.probe = probe_actions(probe, model);
  if (unreached != standing.findings.end()) {
    standing.outcome = Outcome::Inconclusive;
    standing.awaited = unreached->expected;
  } else if (standing.probe.next_round.empty()) {
    // The failure is final, because the rule sees only the run before the probe.
    standing.outcome = Outcome::Fail;
  } else {
    standing.outcome = Outcome::Inconclusive;
    standing.probe.after_idle_ms = has_begun || standing.findings.back().final ? 0 : hold_ms;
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
    standing.findings.push_back(finding);
    if (finding.outcome != Outcome::Pass && !finding.is_unreached) {
      // A wrong prediction does not end the run before it has shown whether the program works.
      const bool is_early = !finding.question.empty() && !standing.awaited.empty();
      standing.outcome = finding.final && !is_early ? Outcome::Fail : Outcome::Inconclusive;
      standing.awaited = finding.expected;
      if (const ErrorProbe* probe = lab->error_probe;
          probe != nullptr && lab->rules[i].id == probe->later_rule) {
        probe_despite_failure(*probe, model, before_probe.has_value(), standing);
      }
      return standing;
    }
    if (finding.is_unreached && standing.awaited.empty()) {
      standing.outcome = Outcome::Inconclusive;
      standing.awaited = finding.expected;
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
                  .program = {},
                  .lab_version = history.run.lab_version};
  const LabCode* lab = find_lab(history.run.lab);
  if (lab == nullptr) {
    verdict.trouble =
        msg("the evidence is from lab {}, which this version does not have", history.run.lab);
  } else if (!history.end) {
    verdict.trouble = msg("the evidence has no end: the run was cut short");
  } else if (history.full) {
    fail_full_run(history, verdict);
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
    if (const Finding* open = verdict.decisive(); open != nullptr && open->is_up_to_program) {
      verdict.trouble_source = TroubleSource::Program;
    }
    if (!only_wrong_answers(verdict).empty()) {
      std::ranges::find(verdict.findings, Outcome::Fail, &Finding::outcome)->headline =
          msg("the program works, but a prediction in answers.txt is wrong or missing");
    }
    // Step checks and the ending see only the run before the error probe, in which an exit is
    // allowed.
    const Model& task = before_probe ? *before_probe : model;
    for (const auto& [id, sentence, check] : step_checks_of(*lab)) {
      verdict.step_checks.push_back(finding_of(*lab, {.id = id, .check = check}, task, {}));
      verdict.step_checks.back().rule = id;
      verdict.step_checks.back().sentence = sentence;
    }
    verdict.has_plain_picture = lab->has_plain_picture;
    note_unfired_fault(history, verdict);
    note_slow_run(model, *history.end, verdict);
    note_cut_request(model, lab->program_with_large_requests, verdict);
    note_failed_start(history, verdict);
    explain_ending(task, verdict);
    verdict.program = joined({restart_after_hang(model), verdict.program}, "; ");
  }
  return verdict;
}

}  // namespace kraftlab
