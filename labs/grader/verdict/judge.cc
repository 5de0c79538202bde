// Decides a verdict: the rules of the run's lab, in order, over its history (rule.h).
#include <signal.h>
#include <string.h>

#include <algorithm>
#include <stdexcept>

#include "labs/grader/verdict/client_names.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

const LabCode* find_lab(std::string_view id) {
  for (const LabCode& lab : all_labs()) {
    if (lab.id == id) {
      return &lab;
    }
  }
  return nullptr;
}

const Rule* find_rule(std::string_view rule_id) {
  for (const LabCode& lab : all_labs()) {
    for (const Rule& rule : lab.rules) {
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

// A file may lack what every real run has: an entry that another refers to, a part of a request.
Finding finding_of(const Rule& rule, const History& history) {
  try {
    return rule.check(history);
  } catch (const std::logic_error&) {  // at(), substr() and stoi()
    return {.outcome = Outcome::Inconclusive,
            .saw = msg("the evidence lacks something that rule {} needs", rule.id)};
  }
}

struct OddEnd {
  Message text;
  bool is_crash = false;
};

// The first start that did not end as a program should: at the time limit, by a signal, or with a
// status. Programs that run together are stopped by the grader when all is decided: not that.
OddEnd odd_end(const History& history) {
  const bool stopped_by_us = history.run.together || !history.run.nodes.empty();
  for (const Start& start : history.end->starts) {
    if (find_program(history, start.act + 1, ProgramState::Is::Suspended) != nullptr) {
      continue;  // a rule says how it should end
    }
    const int signal = start.exit_code > 128 ? start.exit_code - 128 : 0;
    if (start.timed_out) {
      return {msg("it was stopped at the time limit, after {} s", start.duration_ms / 1000), false};
    }
    if (start.killed || start.exit_code == 0 ||
        (stopped_by_us && (signal == SIGTERM || signal == SIGKILL))) {
      continue;
    }
    if (signal > 0 && sigabbrev_np(signal) != nullptr) {
      return {msg("it was killed by signal {} ({}) after {} ms", signal,
                  std::string("SIG") + sigabbrev_np(signal), start.duration_ms),
              true};
    }
    return {msg("it ended with status {} after {} ms; read its error messages first",
                start.exit_code, start.duration_ms),
            true};
  }
  return {};
}

}  // namespace

bool is_settled(const History& history) {
  const LabCode* lab = find_lab(history.run.lab);
  for (size_t i = 0; lab != nullptr && i < lab->rules.size(); ++i) {
    const Finding finding = finding_of(lab->rules[i], history);
    if (finding.outcome != Outcome::Pass) {
      return finding.final;
    }
  }
  for (size_t i = 0; i < history.run.faults.size(); ++i) {
    if (history.fault(i) == nullptr) {
      return false;
    }
  }
  return lab != nullptr;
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
    verdict.outcome = Outcome::Pass;
    for (const Rule& rule : lab->rules) {
      Finding finding = finding_of(rule, history);
      finding.rule = rule.id;
      finding.sentence = rule.sentence;
      const bool decides = verdict.outcome == Outcome::Pass && finding.outcome != Outcome::Pass;
      if (decides) {
        verdict.outcome = finding.outcome;
      }
      if (finding.outcome == Outcome::Fail) {
        finding.names = names_in(finding.advice.english(), history);
      }
      verdict.findings.push_back(std::move(finding));
    }
    const OddEnd odd = odd_end(history);
    verdict.program = odd.text;
    verdict.crashed = odd.is_crash;
    note_unfired_fault(history, verdict);
    note_cut_request(history, verdict);
  }
  return verdict;
}

}  // namespace kraftlab
