#include "labs/grader/declarative/takeover.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <string>

#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/restores.h"
#include "labs/grader/verdict/slow_restore.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::declarative {
namespace {

// The time that a program gets to finish its restore after its slow fetch.
constexpr int64_t restore_turn_us = 2'000'000;

std::set<std::string> state_topics(const Task& task, const Model& model) {
  std::set<std::string> topics;
  for (const Fetch& fetch : model.fetches) {
    if (fetch.by_program() && !fetch.topic.empty() && !task.inputs.contains(fetch.topic) &&
        !task.tables.contains(fetch.topic)) {
      topics.insert(fetch.topic);
    }
  }
  return topics;
}

// Restarts the program, and delays its first fetch of each state topic. Only the requests before
// `before_frame` decide the delays, so that each call gives the same actions.
void replace_program(const Task& task, const Model& model, uint64_t before_frame,
                     std::vector<Action>& due) {
  const std::vector<RestoredTopic> restored = restored_topics(model, {}, before_frame);
  for (const std::string& name : state_topics(task, model)) {
    const auto topic = std::ranges::find(restored, name, &RestoredTopic::name);
    due.push_back(slow_restore(topic != restored.end() ? *topic : RestoredTopic{name}, hold_ms));
  }
  due.emplace_back(action::ReplaceProgram{1});
}

bool is_slow_fetch(const Model& model, const Fact& request) {
  const kafka::Fault& plan = model.exchanges.at(request.frame - 1).fault.plan();
  return plan.action == FaultAction::Delay && plan.api == kafka::ApiKey::Fetch;
}

// Whether the restarted program has had time to restore its state. One that waits for the old
// transaction keeps sending requests, and their arrival times serve as the clock.
bool has_had_its_turn(const Model& model, const StalledCommit& commit) {
  const int successor = static_cast<int>(model.incarnations.size()) - 1;
  int64_t end_us = 0;
  int64_t now_us = 0;
  for (const Fact& request : model.requests) {
    if (request.incarnation != successor || successor == commit.incarnation) {
      continue;
    }
    now_us = request.arrived_us;
    if (is_slow_fetch(model, request)) {
      const int64_t delay_ms = model.exchanges.at(request.frame - 1).fault.plan().after_ms;
      end_us = now_us + (delay_ms * 1000) + restore_turn_us;
    } else if (end_us == 0) {  // The program may wait for a while before it fetches its state.
      end_us = now_us + timer_pause_us;
    }
  }
  return now_us > end_us;
}

}  // namespace

const Transaction* transaction_of(const Model& model, const StalledCommit& commit) {
  auto latest_first = model.transactions | std::views::reverse;
  const auto found = std::ranges::find_if(latest_first, [&](const Transaction& one) {
    return one.transactional_id == commit.transactional_id && one.began.frame < commit.frame;
  });
  return found != latest_first.end() ? &*found : nullptr;
}

Action delivery_of(const StalledCommit& commit) {
  return action::DeliverCommit{.producer_id = std::to_string(commit.producer_id),
                               .epoch = std::to_string(commit.producer_epoch),
                               .transactional_id = commit.transactional_id};
}

bool has_takeover(const Task& task) {
  return std::ranges::count(task.stages, std::set<std::string>{"crash"}, &Stage::faults) > 0;
}

void begin_takeover(const Task& task, const Model& model, std::vector<Action>& due) {
  if (state_topics(task, model).empty()) {
    return;
  }
  if (std::ranges::any_of(model.transactions,
                          [](const Transaction& one) { return one.began.by_program(); })) {
    due.emplace_back(action::AddFault{stall_commit});
  } else {
    replace_program(task, model, UINT64_MAX, due);
  }
}

bool continue_takeover(const Task& task, const Model& model, std::vector<Action>& due) {
  const auto stalled = std::ranges::find_if(
      model.exchanges, [](const Exchange& one) { return one.fault.is(FaultAction::Stall); });
  if (stalled != model.exchanges.end()) {
    replace_program(task, model, stalled->frame, due);
  }
  const auto commit = stalled_commit(model);
  const Transaction* old = commit ? transaction_of(model, *commit) : nullptr;
  if (!commit || old == nullptr || old->end != Transaction::End::Open ||
      find_deed<action::DeliverCommit>(model) != nullptr) {
    return false;
  }
  if (has_had_its_turn(model, *commit)) {
    due.push_back(delivery_of(*commit));
  }
  return true;
}

std::optional<Finding> unfenced_restore(const Model& model) {
  return find_deed<action::ReplaceProgram>(model) != nullptr ? early_restore(model) : std::nullopt;
}

bool diagnose_takeover(const Model& model, const Record& wrong, Finding& finding) {
  const auto slow = std::ranges::find_if(model.fetches, [&](const Fetch& fetch) {
    return fetch.incarnation == wrong.incarnation && is_slow_fetch(model, fetch);
  });
  if (slow == model.fetches.end()) {
    return false;
  }
  const auto commit = stalled_commit(model);
  const Transaction* old = commit ? transaction_of(model, *commit) : nullptr;
  if (slow->answered_us == 0 || slow->answered_us > wrong.arrived_us) {
    diagnose_slow_restore(model, wrong, finding);
  } else if (commit && old != nullptr && old->end == Transaction::End::Committed &&
             old->ended.frame < wrong.frame) {
    finding.fault =
        msg("the program was killed while its commit (frame {}) was on its way. That commit "
            "arrived in frame {}, after the next start had read {}",
            commit->frame, old->ended.frame, slow->topic);
    finding.advice =
        msg("the new start did not fence the old one. Use the same transactional.id in every "
            "start, and call {} before you read the state",
            terms::init_transactions);
  } else {
    return false;
  }
  finding.headline = msg("the restarted program lost part of its state");
  return true;
}

}  // namespace kraftlab::declarative
