// Lab 25, the rules: one broker takes the place of another, and all restart, while customers order.
// brokers.h says what happens in a run.
//
// The note they teach: notes/reassignment.md.
#include "labs/25_operate/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <climits>
#include <map>

#include "labs/25_operate/brokers.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/local/os/words.h"

namespace kraftlab::operate {
namespace {

using kafka::ApiKey;

constexpr const char* follower_rate = "follower.replication.throttled.rate";
constexpr const char* follower_replicas = "follower.replication.throttled.replicas";

bool is_throttle(const std::pair<const std::string, std::string>& setting) {
  return setting.first.contains(".replication.throttled.") ||
         setting.first == "replica.alter.log.dirs.io.max.bytes.per.second";
}

std::string listed(const std::set<int>& brokers) {
  return fmt::format("{}", fmt::join(brokers, ","));
}

// Fails a program that has left out a step. It returns not_reached() instead while the program
// runs, or if the grader stopped it for another mistake.
Finding left_out(const Model& model, const Failure& failure) {
  const bool is_over =
      model.end ? std::ranges::none_of(model.end->starts, &Start::stopped) : act_is_over(model, 1);
  return is_over ? fail_with(failure, true) : not_reached(failure.expected);
}

// Returns the topic's first reassignment to the new broker, or null.
const AdminChange* move_of(const Model& model, const std::string& topic) {
  const auto found = std::ranges::find_if(model.changes, [&](const AdminChange& change) {
    return change.topic == topic && change.took_effect() &&
           change.targets.contains(variable(model, "NEW_BROKER"));
  });
  return found != model.changes.end() ? &*found : nullptr;
}

bool is_reassignment(const AdminChange& change) {
  return change.api == ApiKey::AlterPartitionReassignments && change.took_effect();
}

// Returns the program's last request of this kind between the two frames, or frame 0.
Frame last_check(const Model& model, ApiKey api, uint64_t after, uint64_t until) {
  Frame last;
  for (const Exchange& exchange : model.exchanges) {
    if (exchange.frame > after && exchange.frame <= until &&
        static_cast<ApiKey>(exchange.header.api_key) == api &&
        model.fact_of(exchange).by_program()) {
      last = Frame{exchange.frame};
    }
  }
  return last;
}

// Says why the script stopped the old broker during the move.
Message advice_for_unfinished_move(const Model& model, const Deed& stop) {
  uint64_t moved = 0;
  for (const AdminChange& change : model.changes) {
    if (is_reassignment(change) && change.frame.number <= stop.after_frame) {
      moved = change.frame.number;
    }
  }
  const Frame check =
      last_check(model, ApiKey::ListPartitionReassignments, moved, stop.after_frame);
  return check.number == 0
             ? msg("--execute only begins the move, and no --verify reached the cluster before "
                   "the stop. If your script has one, it failed: read its error in the output")
             : msg("the script went on although its last --verify (frame {}) had found a move. "
                   "Go on only when no line says \"still in progress\"",
                   check);
}

// Says why the script stopped a broker while a replica was behind.
Message advice_for_early_stop(const Model& model, const Deed& before, const Deed& stop) {
  const uint64_t check = std::max(
      last_check(model, ApiKey::Metadata, before.after_frame, stop.after_frame).number,
      last_check(model, ApiKey::DescribeTopicPartitions, before.after_frame, stop.after_frame)
          .number);
  return check == 0
             ? msg("a running process is not yet in sync, and no --describe reached the cluster "
                   "before this stop. If your script has one, it failed: read its error in the "
                   "output")
             : msg("the script asked (frame {}), but went on while a replica was not yet in sync. "
                   "Go on only when --under-replicated-partitions prints nothing",
                   Frame{check});
}

Finding new_broker_gets_replicas(const Model& model) {
  const int newcomer = variable(model, "NEW_BROKER");
  const Message expected = msg("a reassignment of each topic gives broker {} replicas", newcomer);
  if (deed_time_us(model, action::RestartNode{newcomer}) == INT64_MAX) {
    return left_out(model, {.expected = expected,
                            .saw = msg("broker {} was never started", newcomer),
                            .advice = msg("begin with: lab-node start $NEW_BROKER")});
  }
  std::vector<Fact> moves;
  for (const TopicPlan& topic : model.run.topics) {
    const AdminChange* move = move_of(model, topic.name);
    if (move == nullptr) {
      return left_out(
          model, {.expected = expected,
                  .saw = msg("no reassignment moves {} to broker {}", topic.name, newcomer),
                  .advice = std::ranges::any_of(model.changes, is_reassignment)
                                ? msg("the plan must list every topic, and name the new broker")
                                : msg("a new broker gets no existing partition by itself. A move "
                                      "begins when the cluster gets the plan, with --execute")});
    }
    moves.push_back(*move);
  }
  return pass_with(expected, {}, moves);
}

// Returns the throttle, in bytes a second, of the new broker's copies of the topic at that frame.
// Empty if they were not throttled.
std::optional<int> rate_at(const Model& model, const std::string& topic, uint64_t frame) {
  auto settings = model.config_of_broker(std::to_string(variable(model, "NEW_BROKER")), frame);
  settings.merge(model.config_of_broker("", frame));
  return model.config_of(topic, frame)[follower_replicas].empty()
             ? std::nullopt
             : number_in(settings[follower_rate], 1, INT_MAX);
}

// Returns the frame by which the new broker has begun to fetch each partition of this move, or
// UINT64_MAX.
uint64_t copied_at(const Model& model, const AdminChange& move) {
  const int newcomer = variable(model, "NEW_BROKER");
  uint64_t last = 0;
  for (const int32_t partition : move.targets.at(newcomer)) {
    const auto first = std::ranges::find_if(model.fetches, [&](const Fetch& fetch) {
      return fetch.replica == newcomer && fetch.topic == move.topic && fetch.partition == partition;
    });
    last =
        std::max<uint64_t>(last, first != model.fetches.end() ? first->frame.number : UINT64_MAX);
  }
  return last;
}

Finding moves_are_throttled(const Model& model) {
  const int limit = variable(model, "THROTTLE");
  const Message expected = msg("the new broker copies at most {} bytes a second", limit);
  std::vector<Fact> moves;
  for (const AdminChange& move : model.changes) {
    if (!move.took_effect() || !move.targets.contains(variable(model, "NEW_BROKER"))) {
      continue;
    }
    const uint64_t copied = copied_at(model, move);
    const auto rate = rate_at(model, move.topic, move.frame);
    if (move.frame < copied && (!rate || *rate > limit)) {
      return fail_with(
          {.expected = expected,
           .saw = rate ? msg("frame {}: the reassignment moves {} at {} bytes a second", move.frame,
                             move.topic, *rate)
                       : msg("frame {}: the reassignment moves {} without a throttle", move.frame,
                             move.topic),
           .advice = msg("the copy competes with the customers for the network. Give --execute the "
                         "option --throttle $THROTTLE")},
          is_recorded_by_all(model, move.arrived_us));
    }
    for (const AdminChange& change : model.changes) {
      if (change.frame > move.frame && change.frame < copied &&
          rate_at(model, move.topic, change.frame + 1).value_or(INT_MAX) > limit) {
        return fail_with(
            {.expected = expected,
             .saw = msg("frame {}: the program lifts the throttle before the copy of {} is done",
                        change.frame, move.topic),
             .advice = msg("leave that to --verify, which waits for the copy")},
            is_recorded_by_all(model, change.arrived_us));
      }
    }
    moves.push_back(move);
  }
  return pass_with(expected, {}, moves);
}

Finding old_broker_retires(const Model& model) {
  const int old = variable(model, "OLD_BROKER");
  const Message expected =
      msg("broker {} stops for good when each partition has three replicas on the others", old);
  const auto misplaced = [&](const std::vector<Placement>& all) {
    return std::ranges::find_if(all, [&](const Placement& one) {
      return one.replicas.contains(old) || one.replicas.size() != replica_count;
    });
  };
  const auto steps = steps_of(model);
  const auto last = std::ranges::find(steps.rbegin(), steps.rend(), old, &Step::broker);
  if (last == steps.rend() || !last->is_stop) {
    return left_out(model,
                    {.expected = expected,
                     .saw = msg("broker {} still runs", old),
                     .advice = msg("when its partitions have moved: lab-node stop $OLD_BROKER")});
  }
  for (const auto& all : {last->before, final_placements(model)}) {
    if (const auto wrong = misplaced(all); wrong != all.end()) {
      const bool is_moving = wrong->replicas.size() > replica_count;
      return fail_with(
          {.expected = expected,
           .saw = msg("broker {} stops (frame {}), and {} has the replicas {}", old,
                      Frame{last->deed.after_frame}, wrong->partition, listed(wrong->replicas)),
           .advice = is_moving
                         ? advice_for_unfinished_move(model, last->deed)
                         : msg("give each partition the three other brokers as its replicas")},
          true);
    }
  }
  return pass_with(expected, {}, last->deed);
}

Finding brokers_restart_in_turn(const Model& model) {
  const Message expected =
      msg("each of the three brokers restarts, and stops only when all replicas are in sync");
  const auto is_behind = [](const Placement& one) { return one.in_sync != one.replicas; };
  std::set<int> waiting = {1, 2, 3, 4};
  waiting.erase(variable(model, "OLD_BROKER"));
  const std::set<int> staying = waiting;
  const auto steps = steps_of(model);
  const Step* previous = steps.data();
  for (const Step& step : steps) {
    if (const auto behind = std::ranges::find_if(step.before, is_behind);
        behind != step.before.end()) {
      return fail_with({.expected = expected,
                        .saw = msg("broker {} stops (frame {}) when {} has the replicas {}, and "
                                   "only {} in sync",
                                   step.broker, Frame{step.deed.after_frame}, behind->partition,
                                   listed(behind->replicas), listed(behind->in_sync)),
                        .advice = advice_for_early_stop(model, previous->deed, step.deed)},
                       true);
    }
    previous = &step;
    if (step.is_stop) {
      waiting.erase(step.broker);
    }
  }
  const std::set<int> running = running_brokers(model);
  std::ranges::set_difference(staying, running, std::inserter(waiting, waiting.end()));
  if (!waiting.empty()) {
    return left_out(model, {.expected = expected,
                            .saw = msg("broker {} has not restarted", *waiting.begin()),
                            .advice = msg("call lab-node restart for each, also for the new one")});
  }
  if (final_placements(model).empty()) {
    // The grader has not yet looked up the replicas for the last time, or a failure of another rule
    // has canceled that.
    if (!model.end || find_program(model, 1, ProgramState::Is::Ended) != nullptr) {
      return not_reached(expected);
    }
    return left_out(model, {.expected = expected,
                            .saw = msg("run did not end"),
                            .advice = msg("end when the last broker has restarted")});
  }
  return pass_with(expected, {}, steps.back().deed);
}

Finding customers_are_served(const Model& model) {
  const Message expected = msg("no order is refused for lack of replicas, and none is lost");
  std::vector<Record> served;
  for (const Record& order : model.records) {
    if (order.sender != Sender::Grader) {
      continue;
    }
    if (lacked_replicas(order) || (order.is_acknowledged() && order.fate == Fate::Truncated)) {
      return fail_with({.expected = expected,
                        .saw = lacked_replicas(order)
                                   ? msg("frame {}: an order gets {}", order.frame,
                                         kafka::name(static_cast<kafka::ErrorCode>(order.error)))
                                   : msg("frame {}: an acknowledged order is lost", order.frame),
                        .advice = msg("with one of three replicas down, two are in sync. So keep "
                                      "min.insync.replicas at 2, and three replicas at all times"),
                        .records = {as_found(order)}},
                       true);
    }
    if (order.is_acknowledged()) {
      served.push_back(order);
    }
  }
  return pass_with(expected, plural("{} order", "{} orders", served.size()), served);
}

Finding throttle_is_removed(const Model& model) {
  const Message expected = msg("in the end, no topic and no running broker has a throttle");
  std::vector<std::pair<Message, std::map<std::string, std::string>>> owners = {
      {msg("the cluster"), model.config_of_broker("")}};
  for (const TopicPlan& topic : model.run.topics) {
    owners.emplace_back(verbatim(topic.name), model.config_of(topic.name));
  }
  for (const int broker : running_brokers(model)) {
    owners.emplace_back(msg("broker {}", broker), model.config_of_broker(std::to_string(broker)));
  }
  for (const auto& [owner, settings] : owners) {
    const auto left = std::ranges::find_if(
        settings, [](const auto& one) { return is_throttle(one) && !one.second.empty(); });
    if (left != settings.end()) {
      return left_out(
          model,
          {.expected = expected,
           .saw = msg("{} still has {}", owner, left->first),
           .advice = msg("it would slow down a replica that must catch up, months from now. When "
                         "the move is done, --verify without --preserve-throttles removes it")});
    }
  }
  return pass_with(expected, {}, model.changes);
}

Finding nothing_else_changes(const Model& model) {
  for (const AdminChange& change : model.changes) {
    const auto other = std::ranges::find_if_not(change.config, is_throttle);
    if (change.took_effect() && other != change.config.end()) {
      return fail_with(
          {.expected = msg("the program changes only what the task names"),
           .saw = msg("frame {}: the program sets {}", change.frame, shown(other->first)),
           .advice = msg("the task does not call for this change: remove it from your program")},
          // The failure is final only at the end, so that the customers' orders can show what the
          // change costs.
          act_is_over(model, 1));
    }
  }
  return check_scope(model, {.requests = {ApiKey::AlterPartitionReassignments, ApiKey::AlterConfigs,
                                          ApiKey::ElectLeaders, ApiKey::UnregisterBroker}});
}

constexpr Rule lab_rules[] = {
    {"25.1", msgid("the new broker gets replicas of each topic"),
     msgid("the new broker did not get its replicas"),
     msgid("The controller places a partition once, when it is created. A broker that joins\n"
           "later stays empty until a reassignment names it, or a new topic is created."),
     new_broker_gets_replicas},
    {"25.2", msgid("the partitions move under a throttle"),
     msgid("a partition moved without the throttle"),
     msgid("A new replica fetches the whole log as fast as it can. --throttle sets a rate on\n"
           "the brokers, and lists the moving replicas in each topic's settings. The rate\n"
           "must be above what producers write, or the copy never catches up."),
     moves_are_throttled},
    {"25.3", msgid("the old broker stops when it has no replicas"),
     msgid("the old broker was not retired safely"),
     msgid("During a move, a partition has its old and its new replicas. The controller\n"
           "removes the old one when the new one is in sync. Nothing replaces the replicas\n"
           "of a broker that is only stopped."),
     old_broker_retires},
    {"25.4", msgid("the brokers restart one at a time"),
     msgid("the brokers did not restart one at a time"),
     msgid("A broker that shuts down leaves the ISR of its partitions. After its start it\n"
           "must fetch what it has missed, which can take hours. If the next one stops before\n"
           "that, one replica is left."),
     brokers_restart_in_turn},
    {"25.5", msgid("the customers are served all the time"),
     msgid("a customer's order was refused or lost"),
     msgid("The customers write with acks=all. When a leader shuts down, the controller names\n"
           "another, and the producer retries there. With fewer in-sync replicas than\n"
           "min.insync.replicas, each broker refuses."),
     customers_are_served},
    {"25.6", msgid("the throttle is removed"), msgid("a throttle was left on"),
     msgid("A throttle is a setting of brokers and topics, and outlasts the move. It applies\n"
           "again whenever one of those replicas is out of sync."),
     throttle_is_removed},
    {"25.7", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace
}  // namespace kraftlab::operate

kraftlab::LabCode kraftlab::operate_lab() {
  return {.id = "25",
          .make_data = operate::make_data,
          .rules = operate::lab_rules,
          .cue = operate::cue,
          .idle_limit_s = 40};
}
