#include "labs/grader/declarative/schedule.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "broker/evidence/faults.h"
#include "labs/grader/declarative/handover.h"
#include "labs/grader/declarative/large_file.h"
#include "labs/grader/declarative/takeover.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/model/ownership_view.h"
#include "labs/grader/run/run_monitor.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/grader/verdict/slow_restore.h"
#include "labs/local/os/words.h"
#include "protocol/base64.h"

namespace kraftlab::declarative {
namespace {

// This broker leads the output topics. If there are several brokers, it has no other replicas.
constexpr int output_leader = 1;

// The evidence marks the start of each wave but the first with a note in this format. Stored runs
// have these words, so they must not change.
constexpr const char* wave_format = "stage {}, input {}";

bool begins_wave(const Deed& deed) {
  return arguments_in(wave_format, deed.text).has_value();
}

std::string list_name(size_t wave, const std::string& topic, bool is_aborted) {
  return fmt::format("{}-{}-{}", is_aborted ? aborted_list_prefix : ".input", wave, topic);
}

std::string encoded(const std::optional<std::string>& text) {
  return text ? kafka::to_base64(std::vector<uint8_t>(text->begin(), text->end())) : "-";
}

std::string names_of(const std::map<std::string, int>& topics) {
  std::string names;
  for (const auto& [name, partitions] : topics) {
    names += (names.empty() ? "" : ",") + name;
  }
  return names;
}

std::set<std::string> topics_written_in(const Stage& stage) {
  std::set<std::string> written;
  for (const Input& input : stage.inputs) {
    for (const TaskRecord& output : input.outputs) {
      written.insert(output.topic);
    }
  }
  return written;
}

// Returns a stage's faults in the syntax of broker/evidence/faults.h.
std::vector<std::string> broker_faults(const Task& task, const Stage& stage) {
  const std::set<std::string> written = topics_written_in(stage);
  const std::string cycle =
      fmt::format("reading {} writing {}", names_of(task.inputs), names_of(task.outputs));
  const std::string held =
      fmt::format("Produce of {} at request 1 after {} ms", *written.begin(), hold_ms);
  std::vector<std::string> faults;
  if (stage.faults.contains("crash")) {
    faults.push_back("crash " + cycle + ",*");
  }
  if (stage.faults.contains("rejection")) {
    faults.push_back(task.is_job() ? "error POLICY_VIOLATION " + held
                                   : "reject " + cycle + rejection_options(0));
  }
  if (stage.faults.contains("lost-response")) {
    for (const std::string& topic : written) {
      faults.push_back(fmt::format("lose Produce of {} at request 1", topic));
    }
  }
  if (stage.faults.contains("slow-response")) {
    faults.push_back("delay " + held);
  }
  return faults;
}

std::string held_until_death(const Task& task) {
  return fmt::format("delay Produce of {} at request 1 after 20000 ms",
                     *topics_written_in(task.stages.back()).begin());
}

std::string replicas_from(int first, const Task& task, int partitions) {
  std::string replicas = std::to_string(std::min(first, task.brokers));
  for (int broker = first + 1; broker <= task.brokers; ++broker) {
    replicas += fmt::format(":{}", broker);
  }
  return fmt::format("{}", fmt::join(std::vector(static_cast<size_t>(partitions), replicas), ","));
}

void plan_topics(const Task& task, RunData& data) {
  std::set<std::string> keyed;
  for (const Stage& stage : task.stages) {
    for (const Input& input : stage.inputs) {
      keyed.insert(input.key ? input.topic : "");
    }
  }
  for (size_t at = 0; const Wave& wave : waves_of(task)) {
    for (const Input& input : wave.inputs) {
      if (task.is_job()) {
        data.lists[fmt::format("input-{}", at + 1)].push_back(input.value.value_or(""));
        continue;
      }
      data.lists[list_name(at, input.topic, input.is_aborted)].push_back(
          line_of(input, keyed.contains(input.topic)));
    }
    ++at;
  }
  for (const auto& [name, partitions] : task.inputs) {
    data.topics.push_back({.name = name,
                           .fill = list_name(0, name, false),
                           .keyed = keyed.contains(name),
                           .replicas = replicas_from(output_leader + 1, task, partitions),
                           .in_base64 = true});
  }
  for (const auto& [name, partitions] : task.outputs) {
    data.topics.push_back(
        {.name = name, .replicas = replicas_from(output_leader, task, partitions)});
  }
  for (const char* name : {"__consumer_offsets", "__transaction_state"}) {
    data.topics.push_back({.name = name, .replicas = replicas_from(output_leader + 1, task, 1)});
  }
}

// One fetch returns only a few of a table's records, as it would of a large table. Otherwise a single
// response could have the whole table ahead of the input, and a program would pass without waiting.
void plan_tables(const Task& task, RunData& data) {
  for (const TaskRecord& record : task.table_records) {
    data.lists[".table-" + record.topic].push_back(line_of(record, true));
  }
  for (const auto& [name, partitions] : task.tables) {
    data.broker["fetch.max.bytes"] = "1024";
    data.lists[compacted_list].push_back(name);
    data.topics.push_back({.name = name,
                           .fill = ".table-" + name,
                           .keyed = true,
                           .replicas = replicas_from(output_leader + 1, task, partitions),
                           .unbatched = true,
                           .in_base64 = true});
  }
}

// Restarts the program, and delays its first fetch of each table or of each topic that it has written.
void restart_with_slow_reads(const Task& task, const Model& model, size_t stage,
                             std::vector<Action>& due) {
  std::set<std::string> topics;
  if (task.stages[stage].faults.contains("slow-table")) {
    for (const auto& [name, partitions] : task.tables) {
      topics.insert(name);
    }
  } else {
    for (const Record& record : model.records) {
      if (record.by_program() && !task.inputs.contains(record.topic)) {
        topics.insert(record.topic);
      }
    }
  }
  for (const std::string& name : topics) {
    due.push_back(slow_restore({name}, hold_ms));
  }
  due.emplace_back(action::CrashProgram{1, fmt::format("stage {}", stage + 1)});
}

bool uses_transactions(const Model& model) {
  return std::ranges::any_of(model.producer_inits, &Fact::by_program);
}

void cut_leader(const Task& task, std::vector<Action>& due) {
  for (int other = 2; other <= task.brokers; ++other) {
    due.emplace_back(action::CutLink{output_leader, other});
  }
}

// The leader must die with a write that it has not replicated, so it is cut off first. A leader
// that is cut off cannot end an earlier transaction, so a transactional producer would never get to
// that write. Such a producer always has acks=all, so for it the leader only holds its response
// until it dies.
void prepare_leader_death(const Task& task, const Model& model, std::vector<Action>& due) {
  if (uses_transactions(model)) {
    due.emplace_back(action::AddFault{held_until_death(task)});
  } else {
    cut_leader(task, due);
  }
}

void kill_leader_at_its_write(const Task& task, const Model& model, std::vector<Action>& due) {
  const int64_t cut_us = deed_time_us<action::CutLink>(model);
  const std::string held = held_until_death(task);
  if (std::ranges::any_of(model.records, [&](const Record& record) {
        return record.by_program() &&
               (record.arrived_us > cut_us || model.exchanges.at(record.frame - 1).fault == held);
      })) {
    if (cut_us == INT64_MAX) {
      // Otherwise the next leader would hold a write, too.
      due.emplace_back(action::RemoveFault{held});
    }
    cut_leader(task, due);
    due.emplace_back(action::KillNode{output_leader});
  }
}

void begin_stage(const Task& task, const Model& model, size_t number, std::vector<Action>& due) {
  const Stage& stage = task.stages[number];
  for (const std::string& fault : broker_faults(task, task.stages[number - 1])) {
    due.emplace_back(action::RemoveFault{fault});
  }
  for (const Exchange& exchange : model.exchanges) {
    if (exchange.fault.plan().is_in_one_partition()) {
      due.emplace_back(action::RemoveFault{exchange.fault.text()});
    }
  }
  if (stage.faults.contains("leader-death")) {
    prepare_leader_death(task, model, due);
  }
  if (task.is_job()) {
    due.emplace_back(action::StartProgram{static_cast<int>(number) + 1});
  }
}

// The first instance gets this wave just before the others take partitions from it. The broker
// delays its write, so the work is still pending at the rebalance, whether it waits in a buffer or
// for its confirmation.
void hold_for_rebalance(const Task& task, const Wave& wave, std::vector<Action>& due) {
  const auto first =
      std::ranges::find_if(wave.inputs, [](const Input& input) { return !input.outputs.empty(); });
  due.emplace_back(action::AddFault{"hold reading " + names_of(task.inputs)});
  due.emplace_back(action::AddFault{
      fmt::format("delay Produce of {} at request 1 after 900 ms", first->outputs[0].topic)});
}

// Whether the takeover (takeover.h) begins with this wave. It is the second wave of a stage whose
// only fault is crash, because a takeover needs two waves in which no other fault restarts the
// program.
bool begins_takeover(const Task& task, const std::vector<Wave>& waves, size_t wave) {
  const size_t stage = waves[wave].stage;
  return task.stages[stage].faults == std::set<std::string>{"crash"} &&
         waves[wave - 1].stage == stage && waves[wave - 2].stage != stage;
}

// Returns the partition that will get this output, as TOPIC-N. Empty if the program has not yet
// shown where it writes that key.
std::string partition_for(const Task& task, const Model& model, const TaskRecord& output) {
  const auto earlier = std::ranges::find_if(model.records, [&](const Record& one) {
    return one.by_program() && one.topic == output.topic &&
           (task.outputs.at(one.topic) == 1 || (output.key && one.key == output.key));
  });
  return earlier != model.records.end() ? fmt::format("{}-{}", output.topic, earlier->partition)
                                        : "";
}

// Returns the words that limit a fault `error ... Produce` to one partition. They spare the
// partition of the wave's last output, so that a program's last result is a success. A job's fault
// covers only one topic.
std::string in_one_partition(const Task& task, const Model& model, const Wave& wave) {
  const std::string first_topic = *topics_written_in(task.stages[wave.stage]).begin();
  std::set<std::string> rejectable;
  std::string last;
  for (const Input& input : wave.inputs) {
    for (const TaskRecord& output : input.outputs) {
      last = partition_for(task, model, output);
      rejectable.insert(!task.is_job() || output.topic == first_topic ? last : "");
    }
  }
  rejectable.erase("");
  rejectable.erase(last);
  return fmt::format("{}{} times {}", kafka::one_partition_words,
                     last.empty() || rejectable.empty() ? "" : " except " + last, rejected_tries);
}

// `reject` fails all writes of a poll at once, so a service's last wave has a rejection of one
// partition, too. A transaction fails as a whole anyway.
void add_rejection_of_one_partition(const Task& task, const Model& model,
                                    const std::vector<Wave>& waves, size_t wave,
                                    std::vector<std::string>& faults) {
  const size_t stage = waves[wave].stage;
  const bool is_last = wave + 1 == waves.size() || waves[wave + 1].stage != stage;
  if (task.is_job()) {
    faults.front() += in_one_partition(task, model, waves[wave]);
  } else if (is_last && waves[wave - 1].stage == stage && !uses_transactions(model)) {
    faults.push_back(fmt::format("error POLICY_VIOLATION Produce of {} at request 1{}",
                                 names_of(task.outputs),
                                 in_one_partition(task, model, waves[wave])));
  }
}

// A crash could hide the effect of the other faults, so it has the first of several waves to itself.
void change_faults(const Task& task, const Model& model, const std::vector<Wave>& waves,
                   size_t wave, std::vector<Action>& due) {
  const size_t stage = waves[wave].stage;
  std::vector<std::string> faults = broker_faults(task, task.stages[stage]);
  if (task.stages[stage].faults.contains("rejection")) {
    add_rejection_of_one_partition(task, model, waves, wave, faults);
  }
  if (faults.size() > 1 && task.stages[stage].faults.contains("crash")) {
    if (waves[wave - 1].stage == stage) {
      due.emplace_back(action::RemoveFault{faults.front()});
    } else if (std::ranges::count(waves, stage, &Wave::stage) > 1) {
      faults.resize(1);
    }
  }
  for (const std::string& fault : faults) {
    // A fault of an earlier wave is not added again, because the grader does each action only once.
    due.emplace_back(action::AddFault{fault});
  }
}

// The aborted records come first, so a program has passed them when the wave is complete.
void send_wave(const Task& task, const RunData& data, size_t wave, std::vector<Action>& due) {
  for (const bool is_aborted : {true, false}) {
    for (const auto& [topic, partitions] : task.inputs) {
      const std::string list = list_name(wave, topic, is_aborted);
      if (data.lists.contains(list) && (wave > 0 || is_aborted)) {
        due.emplace_back(action::SendList{list, topic});
      }
    }
  }
}

}  // namespace

std::string line_of(const TaskRecord& record, bool is_keyed) {
  std::string line = (is_keyed ? encoded(record.key) + ":" : "") + encoded(record.value);
  for (const auto& [name, value] : record.headers) {
    line += fmt::format(" {}:{}", encoded(name), encoded(value));
  }
  return line;
}

size_t current_wave(const Model& model) {
  return static_cast<size_t>(std::ranges::count_if(model.deeds, begins_wave));
}

uint64_t frame_before_stage(const Model& model) {
  uint64_t frame = 0;
  std::string_view stage;
  for (const Deed& deed : model.deeds) {
    const auto fields = arguments_in(wave_format, deed.text);
    if (fields && std::exchange(stage, fields->front()) != fields->front()) {
      frame = deed.after_frame;
    }
  }
  return frame;
}

std::optional<int> exit_status_of(const Model& model, int program) {
  const auto start = std::ranges::find(model.incarnations, program, &Incarnation::program);
  return start != model.incarnations.end() && start->is == ProgramState::Is::Ended
             ? std::optional(start->status)
             : std::nullopt;
}

void plan_run(const Task& task, RunData& data) {
  data.lab_version = task.version;
  data.nodes = {"broker,controller"};
  if (task.brokers > 1) {
    data.nodes.assign(static_cast<size_t>(task.brokers), "broker");
    data.nodes.emplace_back("controller");
  }
  data.broker = with_session_timeout(6'000);
  data.broker.insert({{"default.replication.factor", std::to_string(task.brokers)},
                      {"min.insync.replicas", "1"},
                      {"offsets.topic.num.partitions", "1"},
                      {"transaction.state.log.num.partitions", "1"},
                      {"replica.fetch.backoff.ms", "100"}});
  plan_tables(task, data);  // They come first, so that their timestamps are older than any input's.
  plan_topics(task, data);
  for (const auto& [name, partitions] : task.inputs) {
    if (task.has_fault("handover")) {
      data.lists[handover_list].push_back(name);
    }
  }
  for (int number = 1; const Stage& stage : task.stages) {
    std::ranges::copy(broker_faults(task, stage), std::back_inserter(data.faults));
    if (task.is_job()) {
      data.acts.push_back({{"STAGE", std::to_string(number)}});
    }
    if (task.is_job() && stage.faults.contains("rejection")) {
      data.expected_errors.push_back(number);
    }
    ++number;
  }
  if (const int program = large_file_program(task); program != 0) {
    data.acts.push_back({{"STAGE", std::to_string(program)}});
    data.expected_errors.push_back(program);
  }
  for (int instance = 1; !task.is_job() && instance <= task.instances; ++instance) {
    data.acts.push_back({{"INSTANCE", std::to_string(instance)}});
    data.services.push_back(instance);
  }
  data.together = task.instances > 1;
}

bool awaits_failover(const Task& task, const Model& model) {
  std::set<kafka::TopicPartition> awaited;
  for (const Event& event : model.events) {
    const auto* role = std::get_if<kafka::evidence::LeaderState>(&event.state);
    if (role != nullptr && role->leader == event.node) {
      if (event.node == output_leader && role->isr.size() > 1) {
        awaited.insert(role->partition);
      } else {
        awaited.erase(role->partition);
      }
    }
  }
  return task.brokers > 1 && find_deed<action::CutLink>(model) != nullptr && !awaited.empty();
}

bool awaits_response(const Model& model) {
  return std::ranges::any_of(model.records, [&](const Record& record) {
    return record.acks != 0 && model.exchanges.at(record.frame - 1).fault.is(FaultAction::Delay) &&
           is_held(model, record);
  });
}

std::vector<Action> due_actions(const Task& task, const Model& model, bool is_complete,
                                bool is_trial) {
  std::vector<Action> due;
  send_wave(task, model.run, 0, due);
  kill_leader_at_its_write(task, model, due);
  const std::vector<Wave> waves = waves_of(task);
  const size_t next = current_wave(model) + 1;
  const bool awaits_commit = has_takeover(task) && continue_takeover(task, model, due);
  if (!is_trial) {
    continue_handover(task, model, next - 1, due);
  }
  if (is_complete && awaits_large_file(task, model)) {
    begin_large_file(task, due);
    return due;
  }
  if (!is_complete || awaits_commit || awaits_response(model) || next >= waves.size() ||
      (!is_trial && !prepare_handover(task, model, next, due))) {
    return due;
  }
  const size_t stage = waves[next].stage;
  const std::set<std::string>& faults = task.stages[stage].faults;
  due.emplace_back(action::Note{fmt::format(wave_format, stage + 1, next + 1)});
  change_faults(task, model, waves, next, due);
  const bool is_first = stage != waves[next - 1].stage;
  const bool rebalances = is_first && faults.contains("rebalance");
  if (is_first) {
    begin_stage(task, model, stage, due);
  }
  if (rebalances) {
    hold_for_rebalance(task, waves[next], due);
  }
  if (begins_takeover(task, waves, next)) {
    begin_takeover(task, model, due);
  }
  if (faults.contains(is_first ? "slow-table" : "restart")) {
    restart_with_slow_reads(task, model, stage, due);
  }
  if (is_trial || !is_shared_wave(task, next)) {
    send_wave(task, model.run, next, due);
  }
  for (int program = 2; rebalances && program <= task.instances; ++program) {
    due.emplace_back(action::StartProgram{program});
  }
  return due;
}

}  // namespace kraftlab::declarative
