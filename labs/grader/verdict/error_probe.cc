#include "labs/grader/verdict/error_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/evidence/faults.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/effects.h"

namespace kraftlab {
namespace {

// Round R has the inputs 2R and 2R + 1. Runs of earlier releases have only the first.
std::string probe_list(const char* kind, size_t input) {
  return input == 0 ? fmt::format(".probe-{}", kind) : fmt::format(".probe-{}-{}", kind, input);
}

Action send_probe_input(const ErrorProbe& probe, size_t input) {
  const std::string list = probe_list("input", input);
  return probe.file != nullptr ? Action(action::AppendList{.list = list, .file = probe.file})
                               : Action(action::SendList{.list = list, .topic = probe.input});
}

std::vector<const Deed*> probe_rounds(const Model& model) {
  std::vector<const Deed*> rounds;
  for (const Deed& deed : model.deeds) {
    if (action_in<action::BeginProbe>(deed)) {
      rounds.push_back(&deed);
    }
  }
  return rounds;
}

Model model_before(const Model& model, const Deed& deed) {
  History history = static_cast<const History&>(model);
  history.exchanges.resize(deed.after_frame);
  std::erase_if(history.events, [&](const Event& event) {
    return event.time_us > deed.time_us || event.after_frame > deed.after_frame;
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

// One round, in a model that ends with it.
struct ProbeRound {
  const ErrorProbe& probe;
  const Model& model;
  const Deed& begin;
  size_t number = 0;

  [[nodiscard]] const char* output() const { return probe.outputs.at(number); }
  [[nodiscard]] const std::string& result() const {
    return model.run.list(probe_list("result", 2 * number)).at(0);
  }
  // By time, because the broker may record a request of the round before after the deed.
  [[nodiscard]] bool has(const Fact& fact) const { return fact.arrived_us > begin.time_us; }

  // Null: there is none yet.
  [[nodiscard]] const Record* first_record_in(const char* topic) const {
    const auto found = std::ranges::find_if(
        model.records, [&](const Record& one) { return has(one) && one.topic == topic; });
    return found != model.records.end() ? &*found : nullptr;
  }

  [[nodiscard]] bool is_stored() const {
    return std::ranges::any_of(model.output(output()), [&](const Record& record) {
      return has(record) && record.value == result();
    });
  }

  // A start that has exited in this round; null: none has.
  [[nodiscard]] const Incarnation* exited() const {
    const auto found = std::ranges::find_if(model.incarnations, [&](const Incarnation& one) {
      return one.is == ProgramState::Is::Ended && one.ended_us > begin.time_us;
    });
    return found != model.incarnations.end() ? &*found : nullptr;
  }

  [[nodiscard]] std::optional<Finding> skipped_record() const {
    const Record* input = first_record_in(probe.input);
    auto failure = early_commit(model, probe.input, [&](const Record& one) {
      const bool is_probed =
          input != nullptr && one.partition == input->partition && one.offset == input->offset;
      return is_probed ? Effect{.topic = output(), .value = result(), .after = one.frame}
                       : Effect();
    });
    if (const Record* write = first_record_in(output()); failure && write != nullptr) {
      Record rejected = *write;
      rejected.is_rejected = rejected.is_dropped;
      if (diagnose_rejection(model, rejected, *failure) && !is_stored()) {
        failure->headline = loss_headline(output());
      }
    }
    return failure;
  }

  // None: the output has what it had before, and at most the round's results besides.
  [[nodiscard]] std::optional<Finding> spoiled_output(const Message& expected) const {
    ExpectedTopic wanted{.topic = output(), .records = {{.value = result()}}, .times = probe.times};
    for (const std::string& next : model.run.list(probe_list("result", (2 * number) + 1))) {
      wanted.records.push_back({.value = next});
    }
    for (const Record& record : model.output(output())) {
      if (!has(record)) {
        wanted.records.push_back({.value = record.value});
      }
    }
    Finding finding = check_topic(model, wanted, expected, nullptr,
                                  {Difference::Kind::Surplus, Difference::Kind::Repeated});
    finding.advice = msg("after an error, send only the rejected record again, unchanged");
    return finding.outcome == Outcome::Fail ? std::optional(finding) : std::nullopt;
  }

  // The task has no restarts, so a new start may repeat its work.
  [[nodiscard]] std::optional<Finding> failure(const Message& expected) const {
    const bool is_restarted = std::ranges::any_of(
        model.incarnations, [&](const Incarnation& one) { return one.started_us > begin.time_us; });
    const auto skipped = skipped_record();
    return skipped || is_restarted ? skipped : spoiled_output(expected);
  }
};

}  // namespace

void add_probe_input(RunData& data, std::string line, std::string result) {
  size_t input = 0;
  while (data.lists.contains(probe_list("input", input))) {
    ++input;
  }
  data.lists[probe_list("input", input)] = {std::move(line)};
  data.lists[probe_list("result", input)] = {std::move(result)};
}

ProbeActions probe_actions(const ErrorProbe& probe, const Model& model) {
  const std::vector<const Deed*> rounds = probe_rounds(model);
  const size_t next = rounds.size();
  ProbeActions actions;
  const Incarnation* exited = nullptr;
  if (next > 0) {
    const ProbeRound round{
        .probe = probe, .model = model, .begin = *rounds.back(), .number = next - 1};
    exited = round.exited();
    if (const Record* write = round.first_record_in(round.output());
        write != nullptr && write->answered_us != 0) {
      actions.due.push_back(send_probe_input(probe, (2 * next) - 1));
    }
  }
  if (next < probe.outputs.size() && probe.outputs.at(next) != nullptr) {
    const char* output = probe.outputs.at(next);
    actions.next_round = {
        action::BeginProbe{fmt::format("write to {}", output)},
        action::AddFault{fmt::format("error {} Produce of {} at request 1",
                                     kafka::name(kafka::rejection_error), output)},
        send_probe_input(probe, 2 * next)};
    if (exited != nullptr) {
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
  const std::vector<const Deed*> rounds = probe_rounds(model);
  for (size_t at = 0; at + 1 < rounds.size(); ++at) {
    const Model until_next = model_before(model, *rounds[at + 1]);
    const ProbeRound ended{.probe = probe, .model = until_next, .begin = *rounds[at], .number = at};
    if (auto failure = ended.failure(expected)) {
      return failure;
    }
  }
  const size_t last = rounds.size() - 1;
  const ProbeRound round{.probe = probe, .model = model, .begin = *rounds.at(last), .number = last};
  const auto failure = round.failure(expected);
  const bool has_exited =
      round.first_record_in(round.output()) != nullptr && round.exited() != nullptr;
  return failure || model.end || round.is_stored() || has_exited ? failure : not_reached(expected);
}

}  // namespace kraftlab
