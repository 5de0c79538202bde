#include "labs/grader/verdict/error_probe.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "broker/evidence/faults.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/effects.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {
namespace {

// Returns the name of the run's list for one probe input or result. Round R has the inputs 2R and
// 2R + 1, and the second input R.
std::string probe_list(std::string_view kind, size_t input) {
  return input == 0 ? fmt::format(".probe-{}", kind) : fmt::format(".probe-{}-{}", kind, input);
}

void add_probe_lists(RunData& data, const std::string& prefix, std::string line,
                     std::string result) {
  size_t input = 0;
  while (data.lists.contains(probe_list(prefix + "input", input))) {
    ++input;
  }
  data.lists[probe_list(prefix + "input", input)] = {std::move(line)};
  data.lists[probe_list(prefix + "result", input)] = {std::move(result)};
}

bool has_second_inputs(const RunData& run) {
  return run.lists.contains(probe_list("second-input", 0));
}

struct ProbeInput {
  std::string list;
  std::string output;
  std::string result;
};

// Returns the inputs that open a round of the probe, in their order. `first` is the output that no
// round has rejected yet.
std::vector<ProbeInput> opening_inputs(const ErrorProbe& probe, const RunData& run, size_t round,
                                       const std::string& first) {
  std::vector<ProbeInput> inputs = {{.list = probe_list("input", 2 * round),
                                     .output = probe.outputs[0],
                                     .result = run.list(probe_list("result", 2 * round)).at(0)}};
  if (has_second_inputs(run)) {
    inputs.insert(first == probe.outputs[0] ? inputs.end() : inputs.begin(),
                  {.list = probe_list("second-input", round),
                   .output = probe.outputs[1],
                   .result = run.list(probe_list("second-result", round)).at(0)});
  }
  return inputs;
}

Action send_probe_input(const ErrorProbe& probe, const std::string& list) {
  return probe.file != nullptr ? Action(action::AppendList{.list = list, .file = probe.file})
                               : Action(action::SendList{.list = list, .topic = probe.input});
}

Action send_probe_inputs(const ErrorProbe& probe, const RunData& run,
                         const std::vector<ProbeInput>& inputs) {
  return inputs.size() == 1
             ? send_probe_input(probe, inputs[0].list)
             : Action(action::SendLines{.topic = probe.input,
                                        .lines = run.list(inputs[0].list).at(0) + "\n" +
                                                 run.list(inputs[1].list).at(0)});
}

Model model_before(const Model& model, const Deed& deed) {
  History history = static_cast<const History&>(model);
  history.exchanges.resize(deed.after_frame);
  std::erase_if(history.events, [&](const Event& event) {
    return event.time_us > deed.time_us || event.after_frame > deed.after_frame;
  });
  std::erase_if(history.deeds, [&](const Deed& one) {
    return one.time_us >= deed.time_us && action_in<action::BeginProbe>(one);
  });
  Model before = model_of(std::move(history));
  if (before.end && before.end->starts.size() > before.incarnations.size()) {
    before.end->starts.resize(before.incarnations.size());
  }
  for (size_t i = 0; before.end && i < before.end->starts.size(); ++i) {
    if (Start& start = before.end->starts[i]; before.incarnations[i].ended_us == INT64_MAX) {
      start = {.act = start.act, .duration_ms = start.duration_ms, .stopped = true};
    }
  }
  return before;
}

struct ProbeRound {
  const Deed* begin = nullptr;
  std::vector<ProbeInput> inputs;
  // The round's first rejected record, or null if there is none yet.
  const Record* rejected = nullptr;

  // Returns whether the request belongs to this round or a later one. It compares times instead of
  // frames, because the broker may record a request of the previous round after this round's
  // BeginProbe.
  [[nodiscard]] bool has(const Fact& fact) const { return fact.arrived_us > begin->time_us; }
};

// The rounds of the error probe so far. Its methods examine the latest round.
class ProbeRun {
 public:
  ProbeRun(const ErrorProbe& probe, const Model& model) : probe_(probe), model_(model) {
    for (const Deed& deed : model.deeds) {
      if (!action_in<action::BeginProbe>(deed)) {
        continue;
      }
      ProbeRound round{.begin = &deed, .inputs = next_inputs()};
      const auto found = std::ranges::find_if(model.records, [&](const Record& one) {
        return round.has(one) && one.is_dropped &&
               std::ranges::count(round.inputs, one.topic, &ProbeInput::output) > 0;
      });
      round.rejected = found != model.records.end() ? &*found : nullptr;
      rounds_.push_back(std::move(round));
    }
  }

  [[nodiscard]] const std::vector<ProbeRound>& rounds() const { return rounds_; }

  [[nodiscard]] bool has_next_round() const {
    return rounds_.size() < probe_.outputs.size() && probe_.outputs.at(rounds_.size()) != nullptr;
  }

  [[nodiscard]] std::vector<ProbeInput> next_inputs() const {
    const bool has_rejected_second = !rounds_.empty() && rounds_[0].rejected != nullptr &&
                                     rounds_[0].rejected->topic != probe_.outputs[0];
    const char* first = probe_.outputs.at(has_rejected_second ? 0 : rounds_.size());
    return opening_inputs(probe_, model_.run, rounds_.size(), first);
  }

  // Returns the start of the program whose write this round has rejected, if it has exited, and
  // otherwise null.
  [[nodiscard]] const Incarnation* exited() const {
    const ProbeRound& round = rounds_.back();
    if (round.rejected == nullptr) {
      return nullptr;
    }
    // If the sender is unknown (-1), any start of a program may be the sender.
    const int sender = round.rejected->incarnation;
    const auto found = std::ranges::find_if(model_.incarnations, [&](const Incarnation& one) {
      return one.is == ProgramState::Is::Ended && one.ended_us > round.begin->time_us &&
             (sender < 0 || &one - model_.incarnations.data() == sender);
    });
    return found != model_.incarnations.end() ? &*found : nullptr;
  }

  // Covers all rounds, because after a restart a rejection may hit a result of the round before.
  [[nodiscard]] bool is_stored() const {
    return std::ranges::all_of(rounds_, [&](const ProbeRound& round) {
      return std::ranges::all_of(round.inputs, [&](const ProbeInput& input) {
        return std::ranges::any_of(model_.output(input.output), [&](const Record& record) {
          return round.has(record) && record.value == input.result;
        });
      });
    });
  }

  // Returns whether the round has rejected a result that the service has not stored since. After a
  // restart, the rejection may hit the repeat of a stored result. That earlier copy does not show
  // how the service handles the error.
  [[nodiscard]] bool owes_rejected_result() const {
    const Record* rejected = rounds_.back().rejected;
    const auto is_rejected = [&](const ProbeInput& input) { return is_rejected_result(input); };
    return std::ranges::any_of(rounds_,
                               [&](const ProbeRound& round) {
                                 return std::ranges::any_of(round.inputs, is_rejected);
                               }) &&
           std::ranges::none_of(model_.output(rejected->topic), [&](const Record& record) {
             return record.frame > rejected->frame && record.value == rejected->value;
           });
  }

  // Returns a failure if the service skipped a record or wrote a wrong one. After a restart only
  // skipping counts: the lab's task has no restarts, so a new start may repeat its work.
  [[nodiscard]] std::optional<Finding> failure(const Message& expected) const {
    const bool is_restarted = std::ranges::any_of(model_.incarnations, [&](const Incarnation& one) {
      return one.started_us > rounds_.back().begin->time_us;
    });
    const auto skipped = skipped_record();
    return skipped || is_restarted ? skipped : spoiled_output(expected);
  }

  // Returns the finding for a run that ended before the service stored the round's results or
  // exited.
  [[nodiscard]] Finding missing_reaction(const Message& expected) const {
    const ProbeRound& round = rounds_.back();
    if (round.rejected == nullptr) {
      Finding finding =
          fail_with({.expected = msg("the program handles new records until the grader stops it"),
                     .saw = msg("more input arrived, but no request carried its result to {}",
                                round.inputs[0].output),
                     .advice = msg("keep polling and handling records until SIGTERM comes")});
      finding.headline = msg("the program stopped working before the end of the run");
      return finding;
    }
    Record rejected = *round.rejected;
    if (is_backing_off()) {
      Finding finding = not_reached(
          expected, msg("the program was waiting to send a rejected record again when the run "
                        "ended. Keep each pause between two tries below {} s",
                        find_lab(model_.run.lab)->idle_limit_s));
      finding.is_up_to_program = true;
      return finding;
    }
    Finding finding = fail_with(
        {.expected = expected,
         .saw = msg("after the rejection (frame {}), the program kept running, but did not store "
                    "its results in {}",
                    rejected.frame, rejected.topic)});
    finding.headline = msg("the program was stuck after a rejected write");
    rejected.is_rejected = true;
    diagnose_rejection(model_, rejected, finding);
    return finding;
  }

 private:
  [[nodiscard]] bool is_rejected_result(const ProbeInput& input) const {
    const Record* rejected = rounds_.back().rejected;
    return rejected != nullptr && rejected->topic == input.output &&
           rejected->value == input.result;
  }

  // Returns the frame after which the result of this input record must be written. A rejected
  // result must be written again, unless the input was committed before the rejection.
  [[nodiscard]] Frame result_due_after(const Record& record, const ProbeInput& input) const {
    if (!is_rejected_result(input)) {
      return record.frame;
    }
    const Frame rejection = rounds_.back().rejected->frame;
    const bool is_committed =
        std::ranges::any_of(model_.commits_for(probe_.input), [&](const Commit& commit) {
          return commit.partition == record.partition && commit.offset > record.offset &&
                 commit.frame < rejection;
        });
    return is_committed ? record.frame : Frame{rejection - 1};
  }

  // Returns whether the broker has rejected every attempt so far, and the program's pause between
  // them has grown so long that the next pause may outlast the lab's idle limit.
  [[nodiscard]] bool is_backing_off() const {
    constexpr int64_t long_pause_us = 2'000'000;
    const Record& first = *rounds_.back().rejected;
    std::vector<Record> tries = model_.sent(first.topic);
    std::erase_if(tries, [&](const Record& one) {
      return one.frame < first.frame || one.value != first.value;
    });
    return tries.size() > 1 && tries.back().is_dropped &&
           tries.back().arrived_us - tries[tries.size() - 2].answered_us >= long_pause_us;
  }

  [[nodiscard]] std::optional<Finding> skipped_record() const {
    // The required output for each input, by the input's partition and offset.
    std::map<std::pair<int32_t, int64_t>, Effect> effects;
    for (const ProbeRound& round : rounds_) {
      for (size_t at = 0; const Record& one : model_.records) {
        if (round.has(one) && one.topic == probe_.input && at < round.inputs.size()) {
          const ProbeInput& input = round.inputs[at++];
          effects[{one.partition, one.offset}] = {
              .topic = input.output, .value = input.result, .after = result_due_after(one, input)};
        }
      }
    }
    auto failure = early_commit(model_, probe_.input, [&](const Record& one) {
      return effects[{one.partition, one.offset}];
    });
    if (const Record* write = rounds_.back().rejected; failure && write != nullptr) {
      Record rejected = *write;
      rejected.is_rejected = true;
      if (diagnose_rejection(model_, rejected, *failure) && !is_stored()) {
        failure->headline = loss_headline(write->topic);
      }
    }
    return failure;
  }

  // Returns a failure if the rejected output topic has a surplus or repeated record, compared with
  // its records before the probe and the probe's results.
  [[nodiscard]] std::optional<Finding> spoiled_output(const Message& expected) const {
    const ProbeRound& round = rounds_.back();
    ExpectedTopic wanted{
        .topic = round.rejected != nullptr ? round.rejected->topic : round.inputs[0].output,
        .times = probe_.times};
    for (const auto& [name, results] : model_.run.lists) {
      if (name.starts_with(".probe-") && name.contains("result")) {
        wanted.records.push_back({.value = results.at(0)});
      }
    }
    for (const Record& record : model_.output(wanted.topic)) {
      if (!rounds_.front().has(record)) {
        wanted.records.push_back({.value = record.value});
      }
    }
    Finding finding = check_topic(model_, wanted, expected, nullptr,
                                  {Difference::Kind::Surplus, Difference::Kind::Repeated});
    finding.advice = msg("after an error, send only the rejected record again, unchanged");
    return finding.outcome == Outcome::Fail ? std::optional(finding) : std::nullopt;
  }

  const ErrorProbe& probe_;
  const Model& model_;
  std::vector<ProbeRound> rounds_;
};

}  // namespace

void add_probe_input(RunData& data, std::string line, std::string result) {
  add_probe_lists(data, "", std::move(line), std::move(result));
}

void add_second_probe_input(RunData& data, std::string line, std::string result) {
  add_probe_lists(data, "second-", std::move(line), std::move(result));
}

ProbeActions probe_actions(const ErrorProbe& probe, const Model& model) {
  const ProbeRun run(probe, model);
  const size_t next = run.rounds().size();
  ProbeActions actions;
  if (const Record* write = next > 0 ? run.rounds().back().rejected : nullptr;
      write != nullptr && write->answered_us != 0) {
    actions.due.push_back(send_probe_input(probe, probe_list("input", (2 * next) - 1)));
  }
  if (run.has_next_round()) {
    const std::vector<ProbeInput> inputs = run.next_inputs();
    const auto outputs = std::span(inputs).first(next == 0 ? inputs.size() : 1) |
                         std::views::transform(&ProbeInput::output);
    actions.next_round = {
        action::BeginProbe{fmt::format("write to {}", fmt::join(outputs, " or "))},
        action::AddFault{fmt::format("error {} Produce of {} at request 1{}{} times {}",
                                     kafka::name(kafka::rejection_error), fmt::join(outputs, ","),
                                     next == 0 ? fmt::format(" after {} ms", hold_ms) : "",
                                     kafka::one_partition_words, rejected_tries)},
        send_probe_inputs(probe, model.run, inputs)};
    if (const Incarnation* exited = next > 0 ? run.exited() : nullptr) {
      actions.next_round.emplace_back(action::RestartProgram{exited->program});
    }
  }
  return actions;
}

std::optional<Model> before_error_probe(const Model& model) {
  const Deed* first = find_deed<action::BeginProbe>(model);
  return first != nullptr ? std::optional(model_before(model, *first)) : std::nullopt;
}

std::optional<Finding> check_error_probe(const ErrorProbe& probe, const Model& model) {
  const Message expected =
      msg("after a rejected write, the program sends that record again or exits");
  const ProbeRun run(probe, model);
  for (const ProbeRound& later : run.rounds() | std::views::drop(1)) {
    const Model until_then = model_before(model, *later.begin);
    if (auto failure = ProbeRun(probe, until_then).failure(expected)) {
      return failure;
    }
  }
  const bool has_begun = !run.rounds().empty();
  if (auto failure = has_begun ? run.failure(expected) : std::nullopt) {
    return failure;
  }
  const bool awaits_reaction =
      has_begun && (!run.is_stored() || run.owes_rejected_result()) && run.exited() == nullptr;
  if (!model.end) {
    return awaits_reaction ? std::optional(not_reached(expected)) : std::nullopt;
  }
  if (awaits_reaction) {
    return run.missing_reaction(expected);
  }
  if (run.has_next_round() ||
      std::ranges::count(run.rounds(), nullptr, &ProbeRound::rejected) > 0) {
    return not_reached(expected, msg("the run ended before the grader had rejected each write"));
  }
  return std::nullopt;
}

}  // namespace kraftlab
