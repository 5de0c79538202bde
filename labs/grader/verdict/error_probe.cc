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

constexpr const char* probe_note = "One more input follows, and the broker rejects its result";
constexpr const char* probe_input_list = ".probe-input";
constexpr const char* probe_result_list = ".probe-result";

// None: the output has what it had before the probe, and at most the result besides.
std::optional<Finding> spoiled_output(const ErrorProbe& probe, const Model& before,
                                      const Model& model, const Message& expected) {
  ExpectedTopic wanted{probe.output, with_values(model.run.list(probe_result_list)), probe.times};
  for (const Record& record : before.output(probe.output)) {
    wanted.records.push_back({record.value});
  }
  Finding finding = check_topic(model, wanted, expected, nullptr,
                                {Difference::Kind::Surplus, Difference::Kind::Repeated});
  finding.advice = msg("after an error, send only the rejected record again, unchanged");
  return finding.outcome == Outcome::Fail ? std::optional(finding) : std::nullopt;
}

}  // namespace

void add_error_probe(RunData& data, std::string line, std::string result) {
  data.lists[probe_input_list] = {std::move(line)};
  data.lists[probe_result_list] = {std::move(result)};
}

std::vector<Action> actions_to_begin(const ErrorProbe& probe) {
  return {action::Note{probe_note},
          action::AddFault{fmt::format("error {} Produce of {} at request 1",
                                       kafka::name(kafka::rejection_error), probe.output)},
          probe.file != nullptr ? Action(action::AppendList{probe_input_list, probe.file})
                                : Action(action::SendList{probe_input_list, probe.input})};
}

std::optional<Model> before_error_probe(const Model& model) {
  const auto note = std::ranges::find(model.deeds, probe_note, &Deed::text);
  if (note == model.deeds.end()) {
    return std::nullopt;
  }
  History history = static_cast<const History&>(model);
  history.exchanges.resize(note->after_frame);
  std::erase_if(history.events, [&](const Event& event) {
    return event.time_us > note->time_us || event.after_frame > note->after_frame;
  });
  Model before = model_of(std::move(history));
  for (size_t i = 0;
       before.end && i < std::min(before.end->starts.size(), before.incarnations.size()); ++i) {
    if (Start& start = before.end->starts[i]; before.incarnations[i].ended_us == INT64_MAX) {
      start = {.act = start.act, .duration_ms = start.duration_ms, .stopped = true};
    }
  }
  return before;
}

std::optional<Finding> check_error_probe(const ErrorProbe& probe, const Model& before,
                                         const Model& model) {
  const Message expected =
      msg("after a rejected write, the program sends that record again or exits");
  const std::string& result = model.run.list(probe_result_list).at(0);
  const auto is_old = [&](const Fact& fact) { return fact.frame <= before.exchanges.size(); };
  std::vector<Record> writes = model.sent(probe.output);
  std::erase_if(writes, is_old);
  auto failure = early_commit(model, probe.input, [&](const Record& input) {
    return is_old(input) ? Effect() : Effect{probe.output, result};
  });
  if (failure && !writes.empty()) {
    writes.front().is_rejected = writes.front().is_dropped;
    diagnose_rejection(model, writes.front(), *failure);
  }
  failure = failure ? failure : spoiled_output(probe, before, model, expected);
  const auto exits_in = [](const Model& run) {
    return std::ranges::count(run.incarnations, ProgramState::Is::Ended, &Incarnation::is);
  };
  const bool is_stored = std::ranges::count(model.output(probe.output), result, &Record::value) > 0;
  const bool has_exited = !writes.empty() && exits_in(model) > exits_in(before);
  return failure || model.end || is_stored || has_exited ? failure : not_reached(expected);
}

}  // namespace kraftlab
