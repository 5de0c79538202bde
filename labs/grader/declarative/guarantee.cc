#include "labs/grader/declarative/guarantee.h"

#include <algorithm>
#include <utility>

#include "labs/grader/declarative/handover.h"
#include "labs/grader/declarative/large_file.h"
#include "labs/grader/declarative/schedule.h"
#include "labs/grader/declarative/stale_state.h"
#include "labs/grader/declarative/takeover.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/basic_mistakes.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/effects.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::declarative {
namespace {

using Waves = std::span<const Wave>;

int program_of_stage(size_t stage) {
  return static_cast<int>(stage) + 1;
}

bool is_rejected_job(const Task& task, const Model& model, size_t stage) {
  return task.is_job() && std::ranges::any_of(model.records, [&](const Record& record) {
           return record.is_dropped && record.program == program_of_stage(stage);
         });
}

std::vector<ExpectedRecord> outputs_of(const Wave& wave, const std::string& topic) {
  std::vector<ExpectedRecord> outputs;
  for (const Input& input : wave.inputs) {
    for (const TaskRecord& output : input.outputs) {
      if (output.topic == topic) {
        outputs.push_back({.value = output.value, .key = output.key, .headers = output.headers});
      }
    }
  }
  return outputs;
}

// A job that reports a rejection with its exit status promises nothing about that file. It may have
// stored any of the file's outputs, any number of times and in any order.
ExpectedTopic expected_in(const std::string& topic, const Task& task, Waves waves,
                          const Model& model) {
  ExpectedTopic expected{.topic = topic,
                         .times = task.is_exactly_once ? Times::ExactlyOnce : Times::AtLeastOnce,
                         .ordering = task.is_ordered ? Ordering::ByKey : Ordering::Any};
  for (const Wave& wave : waves) {
    const std::vector<ExpectedRecord> outputs = outputs_of(wave, topic);
    if (!is_rejected_job(task, model, wave.stage) ||
        exit_status_of(model, program_of_stage(wave.stage)).value_or(0) == 0) {
      std::ranges::copy(outputs, std::back_inserter(expected.records));
      continue;
    }
    for (const Record& stored : model.output(topic)) {
      const auto listed = std::ranges::find_if(outputs, [&](const ExpectedRecord& one) {
        return one.value == stored.value && (!one.key || one.key == stored.key);
      });
      if (stored.program == program_of_stage(wave.stage) && listed != outputs.end()) {
        expected.records.push_back(*listed);
      }
    }
  }
  return expected;
}

// Whether the program had fetched an aborted record with this output's key, without read_committed.
bool follows_aborted_input(const Model& model, const Record& output) {
  return std::ranges::any_of(model.records, [&](const Record& input) {
    return input.fate == Fate::Aborted && !input.by_program() && input.key == output.key &&
           std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
             return fetch.by_program() && !fetch.is_read_committed && fetch.frame < output.frame &&
                    fetch.topic == input.topic && fetch.partition == input.partition &&
                    fetch.delivered(input.offset);
           });
  });
}

Message advice_for_repeat(const Record& first, const Record& again) {
  if (first.incarnation != again.incarnation) {
    return msg("a new start repeated the work. Commit output and offset in one transaction");
  }
  return first.producer_id < 0 && !first.is_acknowledged()
             ? msg("the first copy was stored, but not confirmed. A retry needs an idempotent "
                   "producer")
             : msg("send each value only once");
}

// Names the header that the record needs, if it differs from an expected record only in its
// headers.
Message advice_for_headers(const ExpectedTopic& wanted, const Record& record) {
  for (const ExpectedRecord& listed : wanted.records) {
    for (const auto& [name, value] : listed.headers) {
      const auto found = record.headers.find(name);
      if (listed.value == record.value && (!listed.key || listed.key == record.key) &&
          (found == record.headers.end() || found->second != value)) {
        return msg("this record needs the header {} with the value {}", shown(name), shown(value));
      }
    }
  }
  return {};
}

// Returns the last request of the current stage before `frame` that met a crash or a planned error,
// or null.
const Fact* fault_before(const Model& model, Frame frame) {
  const uint64_t stage_began = frame_before_stage(model);
  for (uint64_t before = frame - 1; before > stage_began; --before) {
    const FiredFault& fault = model.exchanges.at(before - 1).fault;
    if (fault.is_crash() || fault.is(FaultAction::Stall) || fault.is(FaultAction::Reject) ||
        fault.is(FaultAction::Error) || fault.is(FaultAction::Lose)) {
      return &model.requests.at(before - 1);
    }
  }
  return nullptr;
}

// Advises a program that wrote a wrong value after a fault, from what the evidence shows of its
// state.
Message state_after(const Model& model, const Fact& fault, const Record& wrong) {
  if (fault.incarnation == wrong.incarnation) {
    return fault.is_dropped
               ? msg("the program continued after that error. If it has state, undo the failed "
                     "work there, too")
               : Message();
  }
  const auto is_input = [&](const std::string& topic) {
    return std::ranges::any_of(
        model.records, [&](const Record& one) { return one.topic == topic && !one.by_program(); });
  };
  const auto restore = std::ranges::find_if(model.fetches, [&](const Fetch& fetch) {
    return fetch.incarnation == wrong.incarnation && fetch.frame < wrong.frame &&
           fetch.is_delivery() && !is_input(fetch.topic);
  });
  if (restore == model.fetches.end()) {
    return msg("the restarted program read only its input. If it has state, restore that first");
  }
  if (wrong.transaction < 0) {
    return msg(
        "the restored state can be ahead of the committed offset. Commit both in one "
        "transaction");
  }
  return restore->is_read_committed
             ? Message()
             : msg("the restarted program read {} without read_committed, so its state can include "
                   "aborted records",
                   restore->topic);
}

void note_fault_before(const Model& model, const Difference& wrong, Finding& finding) {
  const Fact* fault = fault_before(model, wrong.record.frame);
  if (fault == nullptr) {
    return;
  }
  if (finding.fault.empty()) {
    finding.fault = model.fault_line(fault->frame);
  }
  if (wrong.kind == Difference::Kind::Surplus && !model.run.services.empty()) {
    finding.advice = joined({finding.advice, state_after(model, *fault, wrong.record)}, "; ");
  }
}

Finding check_values(const Task& task, const Model& model, const ExpectedTopic& wanted,
                     const Message& expected) {
  return check_topic(model, wanted, expected, [&](const Difference& wrong, Finding& finding) {
    if (wrong.kind == Difference::Kind::Surplus &&
        diagnose_stale_state(task, model, wanted, wrong.record, finding)) {
      return;
    }
    if (wrong.kind != Difference::Kind::Missing && has_takeover(task) &&
        diagnose_takeover(model, wrong.record, finding)) {
      return;
    }
    if (wrong.kind == Difference::Kind::Surplus) {
      const Message headers = advice_for_headers(wanted, wrong.record);
      finding.advice = !headers.empty() ? headers
                       : follows_aborted_input(model, wrong.record)
                           ? msg("the consumer got aborted input with this key. Read with the "
                                 "isolation level read_committed")
                           : nearest_expected(model, wanted, wrong.record);
    } else if (wrong.kind == Difference::Kind::Repeated) {
      finding.advice = advice_for_repeat(wrong.earlier, wrong.record);
    } else if (wrong.kind == Difference::Kind::Missing) {
      finding.advice = advice_for_missing(model, wanted, wanted.records[wrong.index]);
    }
    if (wrong.kind != Difference::Kind::Missing) {
      note_fault_before(model, wrong, finding);
    }
  });
}

// If the finding's wrong record belongs in another topic, names that topic in the advice.
void note_other_topic(Waves waves, Finding& finding) {
  std::set<std::string> topics;
  for (const Wave& wave : waves) {
    for (const Input& input : wave.inputs) {
      for (const TaskRecord& output : input.outputs) {
        if (!finding.records.empty() && output.value.value_or("") == finding.records[0].value) {
          topics.insert(output.topic);
        }
      }
    }
  }
  if (!topics.empty() && !topics.contains(finding.records[0].topic)) {
    finding.advice = msg("this value belongs in the topic {}", *topics.begin());
  }
}

// Where repeats are allowed, a repeat looks like a later, equal output. So only the first of
// several equal outputs must be in order.
Finding check_outputs(const Task& task, const Model& model, ExpectedTopic wanted) {
  if (wanted.times == Times::ExactlyOnce) {
    return check_values(task, model, wanted, msg("{} has each output exactly once", wanted.topic));
  }
  ExpectedTopic firsts = wanted;
  std::set<std::pair<std::optional<std::string>, std::optional<std::string>>> seen;
  std::erase_if(firsts.records,
                [&](const auto& one) { return !seen.emplace(one.key, one.value).second; });
  Finding order = check_topic(
      model, firsts, msg("the records of one key are in order"),
      [&](const Difference& wrong, Finding& finding) { note_fault_before(model, wrong, finding); },
      {Difference::Kind::Misordered});
  if (order.outcome == Outcome::Fail) {
    return order;
  }
  wanted.ordering = Ordering::Any;
  return check_values(task, model, wanted, msg("{} has each output at least once", wanted.topic));
}

std::optional<Finding> scattered_key(const Model& model, const std::string& topic) {
  std::map<std::string, int32_t> partitions;
  for (const Record& record : model.output(topic)) {
    if (record.key &&
        partitions.try_emplace(*record.key, record.partition).first->second != record.partition) {
      return fail_with({msg("the records of one key are in order"),
                        msg("frame {}: the key {} is in a second partition of {}", record.frame,
                            shown(*record.key), topic),
                        msg("only a partition has an order. Let the key choose the partition")},
                       true);
    }
  }
  return std::nullopt;
}

// Fails a commit that comes before its input's outputs are stored. It skips an input that the task
// lists twice, because a record could be either of the two.
std::optional<Finding> commit_before_output(const Model& model, const std::string& topic,
                                            Waves waves) {
  using Bytes = std::optional<std::string>;
  std::map<std::pair<Bytes, Bytes>, std::vector<const Input*>> listed;
  size_t outputs_max = 0;
  for (const Wave& wave : waves) {
    for (const Input& input : wave.inputs) {
      if (input.topic == topic) {
        listed[{input.key, input.value}].push_back(&input);
        outputs_max = std::max(outputs_max, input.outputs.size());
      }
    }
  }
  std::optional<Finding> found;
  for (size_t at = 0; !found && at < outputs_max; ++at) {
    found = early_commit(model, topic, [&](const Record& record) {
      const auto& same = listed[{record.key, record.value}];
      return same.size() == 1 && at < same[0]->outputs.size()
                 ? Effect{same[0]->outputs[at].topic, same[0]->outputs[at].value}
                 : Effect{};
    });
  }
  return found;
}

// Fails a service that commits no offsets, or whose instances do not share a group. Where repeats
// are allowed, the outputs alone would pass a program that repeats all of its work.
std::optional<Finding> unshared_progress(const Task& task, const Model& model) {
  const auto commit = std::ranges::find_if(
      model.commits, [](const Commit& one) { return one.by_program() && one.effective != 0; });
  if (!task.is_exactly_once && commit == model.commits.end()) {
    return fail_with({msg("the program commits its offsets"), msg("it has committed none"),
                      msg("commit each offset after the broker has confirmed its outputs")});
  }
  std::set<int> started;
  for (const Incarnation& start : model.incarnations) {
    started.insert(start.program);
  }
  std::map<std::string, std::set<int>> members;
  for (const Join& join : joins_of(model)) {
    if (join.is_acknowledged()) {
      members[join.group].insert(join.program);
    }
  }
  if (started.size() > 1 && std::ranges::none_of(members, [&](const auto& group) {
        return std::ranges::includes(group.second, started);
      })) {
    return fail_with({msg("the instances share the work"),
                      msg("no group has all of them as members"),
                      msg("subscribe with the same {} in each instance", terms::group_id)});
  }
  return std::nullopt;
}

// The next wave's restart or handover waits until the program has committed all of its input, so that
// no timing decides which records it gets again.
std::optional<Finding> uncommitted_input(const Task& task, const Model& model) {
  const std::vector<Wave> waves = waves_of(task);
  const size_t next = current_wave(model) + 1;
  if (next >= waves.size() || !task.stages[waves[next].stage].moves_state()) {
    return std::nullopt;
  }
  for (const auto& [topic, partitions] : task.inputs) {
    std::map<int32_t, int64_t> committed;
    for (const Commit& commit : model.commits_for(topic)) {
      committed[commit.partition] =
          commit.effective != 0 ? commit.offset : committed[commit.partition];
    }
    for (const Record& input : model.log(topic)) {
      if (input.offset >= committed[input.partition]) {
        return fail_with(
            {msg("the program commits its offsets"),
             msg("no commit has passed offset {} in partition {} of {}", input.offset,
                 input.partition, topic),
             msg("after the broker has confirmed a record's outputs, commit its offset plus one")});
      }
    }
  }
  return std::nullopt;
}

std::optional<Finding> wrong_output(const Task& task, const Model& model, Waves waves) {
  std::optional<Finding> missing;
  for (const auto& [topic, partitions] : task.outputs) {
    if (auto scattered = task.is_ordered ? scattered_key(model, topic) : std::nullopt) {
      return scattered;
    }
    Finding finding = check_outputs(task, model, expected_in(topic, task, waves, model));
    if (finding.outcome == Outcome::Fail && finding.final) {
      note_other_topic(waves, finding);
      return finding;
    }
    if (finding.outcome == Outcome::Fail && !missing) {
      missing = std::move(finding);
    }
  }
  for (const auto& [topic, partitions] : task.inputs) {
    if (missing && std::ranges::none_of(model.records, &Fact::by_program)) {
      diagnose_unread(model, topic, *missing);
    }
  }
  return missing;
}

std::optional<Finding> violation_in(const Task& task, const Model& model) {
  std::vector<Wave> waves = waves_of(task);
  waves.resize(std::min(waves.size(), current_wave(model) + 1));
  std::optional<Finding> wrong = wrong_output(task, model, waves);
  const bool has_exited = exit_status_of(model, program_of_stage(waves.back().stage)).has_value();
  if (wrong && wrong->final) {
    // After a rejection, a job can still withdraw its output with its exit status.
    wrong->final = has_exited || !is_rejected_job(task, model, waves.back().stage);
    return wrong;
  }
  for (const auto& [topic, partitions] : task.inputs) {
    if (auto early = commit_before_output(model, topic, waves)) {
      return early;
    }
  }
  if (auto early = unfenced_restore(model)) {
    return early;
  }
  if (!task.is_job()) {
    return colliding_instances(task, model)
        .or_else([&] { return wrong; })
        .or_else([&] { return unshared_progress(task, model); })
        .or_else([&] { return uncommitted_input(task, model); });
  }
  if (wrong) {
    wrong->final = has_exited;
  } else if (!has_exited) {
    return fail_with({msg("the program exits when its file is stored"), msg("it was still running"),
                      msg("wait with {}, and then exit", terms::flush)});
  }
  return wrong;
}

std::optional<Finding> violation_in_stages(const Task& task, const Model& model) {
  if (task.json_outputs.empty()) {
    return violation_in(task, model);
  }
  Model canonical = model;
  for (Record& record : canonical.records) {
    if (task.json_outputs.contains(record.topic)) {
      record.value = record.value.transform(canonical_json);
    }
  }
  return violation_in(task, canonical);
}

}  // namespace

std::optional<Finding> first_violation(const Task& task, const Model& model) {
  if (auto violation = large_file_violation(task, model)) {
    return violation;
  }
  return check_without_large_file(
      task, model, [&](const Model& rest) { return violation_in_stages(task, rest); });
}

}  // namespace kraftlab::declarative
