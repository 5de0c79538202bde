#include "labs/grader/declarative/handover.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>

#include "labs/grader/declarative/schedule.h"
#include "labs/grader/declarative/takeover.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/model/murmur2.h"
#include "labs/grader/model/ownership_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::declarative {
namespace {

constexpr int first_instance = 1;
constexpr int second_instance = 2;

constexpr Term transactional_id{.usual = "transactional.id",
                                .kafka_python = "transactional_id",
                                .franz_go = "kgo.TransactionalID"};

// Returns the instances that must own the partitions before this wave. The set is empty if no
// partition moves then.
std::set<int> owners_for(const Task& task, size_t wave) {
  if (is_shared_wave(task, wave)) {
    return {first_instance, second_instance};
  }
  return wave > 0 && is_shared_wave(task, wave - 1) ? std::set{first_instance} : std::set<int>();
}

const Incarnation* latest_start(const Model& model, int instance) {
  const Incarnation* latest = nullptr;
  for (const Incarnation& start : model.incarnations) {
    latest = start.program == instance ? &start : latest;
  }
  return latest;
}

// A run has only one stalled commit, and a takeover has the first claim to it.
bool has_late_commit(const Task& task, const Model& model) {
  return !has_takeover(task) && std::ranges::any_of(model.transactions, [](const Transaction& one) {
    return one.began.by_program();
  });
}

// Sends the wave to each partition, or only to those of the second instance.
void send_by_partition(const Task& task, const Model& model, const Wave& wave, bool is_for_all,
                       std::vector<Action>& due) {
  std::map<std::pair<std::string, int32_t>, std::string> lines;
  for (const Input& input : wave.inputs) {
    const int32_t partition = partition_of(input.key.value_or(""), task.inputs.at(input.topic));
    std::string& text = lines[{input.topic, partition}];
    text += (text.empty() ? "" : "\n") + line_of(input, true);
  }
  std::set<std::pair<std::string, int32_t>> moved;
  for (const Ownership& owned : ownerships_of(model)) {
    if (owned.program == second_instance) {
      moved.emplace(owned.topic, owned.partition);
    }
  }
  for (const auto& [place, text] : lines) {
    if (is_for_all || moved.contains(place)) {
      due.emplace_back(action::SendLines{place.first, text});
    }
  }
}

// Whether the first instance has had its chance to read a state that lacks the stalled transaction.
// A client asks for the committed offsets after its assignment callback. If a callback waits for that
// transaction, the commit never arrives, and the transaction's timeout ends it.
bool has_had_its_chance(const Model& model) {
  const Incarnation* second = latest_start(model, second_instance);
  const int64_t killed_us = second != nullptr ? second->ended_us : INT64_MAX;
  return std::ranges::any_of(model.requests, [&](const Fact& request) {
    const auto api =
        static_cast<kafka::ApiKey>(model.exchanges.at(request.frame - 1).header.api_key);
    return request.program == first_instance && request.arrived_us > killed_us &&
           api == kafka::ApiKey::OffsetFetch;
  });
}

// Writes an output of the first instance again, after the second instance has written that key. The
// log is then as if the first instance had been evicted while its write was on its way.
void send_late_write(const Task& task, const Model& model, std::vector<Action>& due) {
  for (const Record& newer : model.records) {
    if (task.is_exactly_once || newer.program != second_instance || newer.transaction >= 0 ||
        !newer.key || !task.outputs.contains(newer.topic)) {
      continue;
    }
    for (const Record& old : model.records | std::views::reverse) {
      if (old.program == first_instance && old.frame < newer.frame && old.is_committed() &&
          old.topic == newer.topic && old.key == newer.key) {
        const std::string line = line_of({old.topic, old.key, old.value, old.headers}, true);
        due.emplace_back(action::Note{"A write that instance 1 sent earlier arrives late"});
        due.emplace_back(action::SendLines{fmt::format("{}:{}", old.topic, old.partition),
                                           fmt::format("{} {}", old.timestamp_ms, line)});
        return;
      }
    }
  }
}

Finding collision(const Fact& request, const Term& id) {
  Finding finding =
      fail_with({msg("each instance has its own {}", id),
                 msg("frame {}: the two instances use the same {}, so one fences the other",
                     request.frame, id),
                 msg("add the variable INSTANCE to the {}", id)},
                true);
  finding.headline = msg("the instances fence each other");
  finding.is_diagnosed = true;
  return finding;
}

// Returns an empty message unless the group's assignment gave one instance all input.
Message why_input_is_not_shared(const Task& task, const Model& model) {
  const std::vector<Ownership> all = ownerships_of(model);
  for (const Ownership& table : all) {
    const auto is_own_input = [&](const Ownership& owned) {
      return owned.program == table.program && owned.until_us >= table.until_us &&
             task.inputs.contains(owned.topic);
    };
    if (task.tables.contains(table.topic) && std::ranges::none_of(all, is_own_input)) {
      return msg(
          "the group gave instance {} only partitions of the table {}, so the handover was "
          "not tested. Read the table with a second consumer, which joins no group",
          table.program, table.topic);
    }
  }
  if (latest_start(model, second_instance) == nullptr ||
      std::ranges::count(all, second_instance, &Ownership::program) > 0) {
    return {};
  }
  return msg(
      "the group gave instance 2 no partition, so the handover was not tested. In Kafka "
      "Streams, use fewer num.stream.threads than partitions, and the default "
      "acceptable.recovery.lag");
}

}  // namespace

bool is_shared_wave(const Task& task, size_t wave) {
  const std::vector<Wave> waves = waves_of(task);
  return wave > 0 && wave + 1 < waves.size() && waves[wave - 1].stage == waves[wave + 1].stage &&
         task.stages[waves[wave].stage].faults.contains("handover");
}

bool prepare_handover(const Task& task, const Model& model, size_t next, std::vector<Action>& due) {
  const std::set<int> owners = owners_for(task, next);
  if (owners.contains(second_instance)) {
    due.emplace_back(action::StartProgram{second_instance});
  } else if (!owners.empty()) {
    send_late_write(task, model, due);
    due.emplace_back(action::KillProgram{second_instance});
  }
  return owners.empty() || has_settled(model, task.inputs, owners);
}

// For a late commit, only the second instance gets input at first, so the stalled commit is its own.
void continue_handover(const Task& task, const Model& model, size_t wave,
                       std::vector<Action>& due) {
  if (!is_shared_wave(task, wave)) {
    return;
  }
  const bool is_late = has_late_commit(task, model);
  const bool has_stalled = is_late && std::ranges::any_of(model.exchanges, [](const Exchange& one) {
                             return one.fault.is(FaultAction::Stall);
                           });
  if (is_late) {
    due.emplace_back(action::AddFault{stall_commit});
  }
  if (has_stalled) {
    due.emplace_back(action::KillProgram{second_instance});
  }
  send_by_partition(task, model, waves_of(task)[wave], !is_late || has_stalled, due);
  const auto commit = has_stalled ? stalled_commit(model) : std::nullopt;
  const Transaction* open = commit ? transaction_of(model, *commit) : nullptr;
  if (commit && open != nullptr && open->end == Transaction::End::Open &&
      has_had_its_chance(model)) {
    due.push_back(delivery_of(*commit));
  }
}

std::optional<Finding> colliding_instances(const Task& task, const Model& model) {
  if (!task.has_fault("handover")) {
    return std::nullopt;
  }
  for (const MemberFact& eviction : evictions_of(model)) {
    const auto error = static_cast<kafka::ErrorCode>(eviction.error);
    if (error == kafka::ErrorCode::FencedInstanceId && eviction.answered_us != 0) {
      return collision(eviction, terms::instance_id);
    }
  }
  const std::vector<Join> joins = joins_of(model);
  for (const Join& join : joins) {
    if (static_cast<kafka::ErrorCode>(join.error) == kafka::ErrorCode::UnreleasedInstanceId &&
        join.program == second_instance) {
      return collision(join, terms::instance_id);
    }
  }
  // An id that belongs to a partition moves with it, but only after its new owner has joined.
  const auto join = std::ranges::find(joins, second_instance, &Join::program);
  for (const ProducerInit& init : model.producer_inits) {
    const auto is_same = [&](const ProducerInit& other) {
      return other.program == first_instance && other.transactional_id == init.transactional_id;
    };
    if (init.program == second_instance && (join == joins.end() || init.frame < join->frame) &&
        std::ranges::any_of(model.producer_inits, is_same)) {
      return collision(init, transactional_id);
    }
  }
  return std::nullopt;
}

std::optional<Finding> unsettled_group(const Task& task, const Model& model, size_t next,
                                       const Message& expected) {
  const std::set<int> owners = owners_for(task, next);
  if (owners.empty() || !model.end) {
    return std::nullopt;
  }
  for (const int instance : owners) {
    const Incarnation* start = latest_start(model, instance);
    if (start != nullptr && start->is == ProgramState::Is::Ended) {
      return fail_with({msg("the instances share the work"),
                        msg("instance {} exited with status {}", instance, start->status),
                        msg("keep running when partitions are assigned or revoked")});
    }
  }
  Message why = why_input_is_not_shared(task, model);
  if (why.empty()) {
    return std::nullopt;
  }
  Finding finding = not_reached(expected, std::move(why));
  finding.is_up_to_program = true;
  return finding;
}

}  // namespace kraftlab::declarative
