#include "labs/grader/declarative/stale_state.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/declarative/schedule.h"
#include "labs/grader/declarative/takeover.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/slow_restore.h"

namespace kraftlab::declarative {
namespace {

constexpr Term on_assign{.usual = "on_assign",
                         .cpp = "rebalance_cb",
                         .kafka_python = "on_partitions_assigned()",
                         .franz_go = "kgo.OnPartitionsAssigned",
                         .java = "onPartitionsAssigned()"};

// Whether the sender of `output` had received `record` when it wrote the output.
bool had_received(const Model& model, const Record& output, const Record& record) {
  return std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
    if (fetch.incarnation != output.incarnation || fetch.topic != record.topic ||
        fetch.partition != record.partition || !fetch.delivered(record.offset)) {
      return false;
    }
    // The evidence has the true time of a delayed response only once the broker has sent it.
    const int64_t delay_us = model.exchanges.at(fetch.frame - 1).fault.plan().after_ms * 1000;
    return std::max(fetch.answered_us, fetch.handled_us + delay_us) < output.arrived_us;
  });
}

// Returns the last committed record before `output` that has its key and is chosen, or null.
const Record* last_before(const Model& model, const Record& output, const auto& is_chosen) {
  const Record* last = nullptr;
  for (const Record& one : model.records) {
    if (one.frame < output.frame && one.key == output.key && one.is_committed() && is_chosen(one)) {
      last = &one;
    }
  }
  return last;
}

bool diagnose_table(const Task& task, const Model& model, const Record& wrong, Finding& finding) {
  const Record* row =
      last_before(model, wrong, [&](const Record& one) { return task.tables.contains(one.topic); });
  if (row == nullptr) {
    return false;
  }
  if (had_received(model, wrong, *row)) {
    finding.headline = msg("an output does not match the table");
    finding.advice =
        row->value ? msg("the last record with this key in {} has the value {}. A later record "
                         "replaces an earlier one",
                         row->topic, shown(*row->value))
                   : msg("the last record with this key in {} is a tombstone: its value is null. "
                         "Remove the key from your table",
                         row->topic);
    return true;
  }
  finding.headline = msg("the program wrote before it had loaded the table");
  finding.saw =
      msg("{}. The program had not received offset {} in partition {} of {}, which has "
          "that key",
          finding.saw, row->offset, row->partition, row->topic);
  finding.advice =
      std::ranges::contains(model.fetches_from(row->topic), row->partition, &Fetch::partition)
          ? msg("at each start, read all partitions of {} from the beginning to their end "
                "offsets, and only then handle input. An empty poll is not the end",
                row->topic)
          : msg("the program never read that partition. At each start, load all partitions of {} "
                "before you handle input",
                row->topic);
  return true;
}

// A program's state is in its outputs, or under any key in a topic of its own.
bool had_restored(const Model& model, const Record& wrong, const Record& previous) {
  return had_received(model, wrong, previous) ||
         std::ranges::any_of(model.records, [&](const Record& one) {
           return one.incarnation == previous.incarnation && model.is_own_topic(one.topic) &&
                  had_received(model, wrong, one);
         });
}

void explain_missed_state(const Model& model, const Record& wrong, const Record& previous,
                          Finding& finding) {
  finding.saw = msg("{}. Instance {} had not read the previous value, {}", finding.saw,
                    wrong.program, shown(previous.value.value_or("")));
  if (previous.program == wrong.program) {
    finding.headline = msg("the restarted program lost part of its state");
    finding.fault = msg("the grader restarted the program after frame {}", previous.frame);
    finding.advice =
        msg("memory and local files do not survive a restart. Restore the state from "
            "Kafka before you handle a partition's input");
    diagnose_slow_restore(model, wrong, finding);
    return;
  }
  finding.headline = msg("the state did not follow its partition");
  finding.fault =
      msg("instance {} owned the partition, and wrote {} in frame {}. Then the "
          "partition moved to instance {}",
          previous.program, shown(previous.value.value_or("")), previous.frame, wrong.program);
  const auto commit = stalled_commit(model);
  const Transaction* late = commit ? transaction_of(model, *commit) : nullptr;
  if (late != nullptr && late->ended.frame < wrong.frame &&
      late->began.incarnation == previous.incarnation) {
    finding.fault = msg("{}, before that transaction's commit arrived in frame {}", finding.fault,
                        late->ended.frame);
  }
  finding.advice =
      wrong.transaction < 0
          ? msg("restore a partition's state in {} each time that it is assigned, even if this "
                "instance has owned it before",
                on_assign)
          : msg("only forget a partition's state in {}, and restore it when the partition's first "
                "record arrives. By then, the previous owner's transaction has ended",
                on_assign);
}

bool diagnose_restore(const Model& model, const Record& wrong, Finding& finding) {
  const Record* previous = last_before(model, wrong, [&](const Record& one) {
    return one.topic == wrong.topic && one.by_program();
  });
  if (previous == nullptr || previous->incarnation == wrong.incarnation) {
    return false;
  }
  if (!had_restored(model, wrong, *previous)) {
    explain_missed_state(model, wrong, *previous, finding);
    return true;
  }
  const Record* late = last_before(model, wrong, [&](const Record& one) {
    return one.topic == wrong.topic && !one.by_program() && one.frame > previous->frame;
  });
  if (late == nullptr || !had_received(model, wrong, *late)) {
    finding.headline = msg("the program read its state, but did not continue from it");
    finding.advice =
        msg("instance {} had received the previous value of this key, {}. In your "
            "restore, a key's later value replaces the earlier one",
            wrong.program, shown(previous->value.value_or("")));
    return true;
  }
  finding.headline = msg("the program continued from an outdated state");
  finding.fault =
      msg("an earlier owner's write of {} arrived late, in frame {}, after the newer {}",
          shown(late->value.value_or("")), late->frame, shown(previous->value.value_or("")));
  finding.advice =
      msg("the last record of a key is not always its newest state. Compare the input's offset "
          "that each output stores, not the output's own offset, and keep the highest");
  return true;
}

}  // namespace

bool diagnose_stale_state(const Task& task, const Model& model, const ExpectedTopic& wanted,
                          const Record& wrong, Finding& finding) {
  const std::vector<Wave> waves = waves_of(task);
  const Stage& stage = task.stages[waves[std::min(current_wave(model), waves.size() - 1)].stage];
  const std::vector<Difference> all = differences(model, wanted);
  const auto missing = std::ranges::find_if(all, [&](const Difference& one) {
    return one.kind == Difference::Kind::Missing && wanted.records[one.index].key == wrong.key;
  });
  if (!stage.moves_state() || !wrong.key || missing == all.end() ||
      wanted.records[missing->index].value == wrong.value) {
    return false;
  }
  const std::string right = shown(wanted.records[missing->index].value.value_or(""));
  Finding stale = finding;
  stale.expected = msg("{} with the key {}", right, shown(*wrong.key));
  // The result of a step that the learner has not tried yet leaves out what was expected.
  stale.saw = msg("frame {}: {} got {} with the key {}, instead of {}", wrong.frame, wrong.topic,
                  shown(wrong.value.value_or("")), shown(*wrong.key), right);
  stale.is_diagnosed = true;
  const bool needs_table = stage.faults.contains("slow-table");
  if (!(needs_table && diagnose_table(task, model, wrong, stale)) &&
      !diagnose_restore(model, wrong, stale)) {
    return false;
  }
  finding = std::move(stale);
  return true;
}

}  // namespace kraftlab::declarative
