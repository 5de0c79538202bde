#include "labs/15_quorum/schedule.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/history.h"
#include "labs/grader/model/model.h"
#include "labs/grader/model/quorum_view.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/verdict/cluster_checks.h"

namespace kraftlab::quorum_runbook {
namespace {

// Whether another controller leads in a later epoch, and the broker knows it. This compares epochs
// and not times, because the election may be over before the grader has recorded the action that
// caused it.
bool has_successor(const Model& model, const QuorumEpoch& before) {
  return std::ranges::any_of(quorum_epochs(model), [&](const QuorumEpoch& next) {
    return next.leader != before.leader && next.epoch > before.epoch &&
           broker_follows(model, broker_id, next);
  });
}

}  // namespace

std::vector<Step> steps_begun(const Model& model) {
  const std::vector<Record> events = model.output(events_topic);
  std::vector<Step> steps;
  for (const auto& variables : model.run.acts) {
    Step step{static_cast<int>(steps.size()) + 1, variables.at("STEP"), variables.at("TOPIC"),
              steps.empty() ? 0 : steps.back().ended_us()};
    // The first release recorded no starts of programs.
    const bool has_starts = !model.incarnations.empty();
    if (step.began_us == INT64_MAX ||
        (has_starts && act_started_us(model, step.act) == INT64_MAX)) {
      break;
    }
    // A step begins with the grader's last action before its program starts. The start itself is
    // recorded only after it has happened, so the program's first requests could precede it.
    for (const Deed& deed : model.deeds) {
      if (has_starts && deed.time_us < act_started_us(model, step.act)) {
        step.began_us = deed.time_us;
      }
    }
    const auto report = std::ranges::find_if(events, [&](const Record& record) {
      return record.value.value_or("").starts_with(step.name + " ");
    });
    if (report != events.end()) {
      step.report = *report;
    }
    steps.push_back(step);
  }
  return steps;
}

std::vector<Record> reports_of(const Model& model) {
  std::vector<Record> reports;
  for (const Step& step : steps_begun(model)) {
    if (step.report) {
      reports.push_back(*step.report);
    }
  }
  return reports;
}

std::vector<Action> cue(const Model& model) {
  const std::vector<Record> reports = reports_of(model);
  const auto epoch_in = [&](size_t step) {
    return step < reports.size() ? quorum_epoch_at(model, reports[step].arrived_us) : QuorumEpoch{};
  };
  const QuorumEpoch first = epoch_in(0);
  if (first.leader == 0) {
    return {};
  }
  std::vector<Action> due = {action::CutNode{first.leader}};
  if (!has_successor(model, first)) {
    return due;
  }
  due.emplace_back(action::StartProgram{2});
  const QuorumEpoch second = epoch_in(leader_isolated);
  if (second.leader == 0) {
    return due;
  }
  due.insert(due.end(), {action::HealAll{}, action::KillNode{second.leader}});
  if (!has_successor(model, second)) {
    return due;
  }
  due.emplace_back(action::StartProgram{3});
  const QuorumEpoch third = epoch_in(one_dead);
  if (third.leader == 0) {
    return due;
  }
  const Action last_death = action::KillNode{third.leader};
  due.insert(due.end(), {last_death, action::StartProgram{4}});
  if (reports.size() <= two_dead) {
    return due;
  }
  due.emplace_back(action::RestartNode{second.leader});
  due.emplace_back(action::RestartNode{third.leader});
  const QuorumEpoch last = quorum_epoch_at(model, INT64_MAX);
  if (last.arrived_us > deed_time_us(model, last_death) && broker_follows(model, broker_id, last)) {
    due.emplace_back(action::StartProgram{5});
  }
  return due;
}

}  // namespace kraftlab::quorum_runbook
