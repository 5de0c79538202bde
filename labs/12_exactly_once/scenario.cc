#include "labs/12_exactly_once/scenario.h"

#include <fmt/format.h>

#include <optional>

#include "labs/grader/model/action.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::exactly_once {
namespace {

constexpr size_t suspend_fault = 0;
// The successor's first crash waits for auto.commit.interval.ms, so a consumer that commits by itself
// does so in every run.
constexpr int64_t undisturbed_us = 5'200'000;

// When the program that replaced the suspended one wrote its first committed output.
std::optional<int64_t> takeover_time_us(const Model& model) {
  const Event* suspended = find_program(model, suspended_program, ProgramState::Is::Suspended);
  for (const Record& record : model.output(stages[0].sink)) {
    if (suspended != nullptr && record.arrived_us > suspended->time_us &&
        record.program != suspended_program) {
      return record.arrived_us;
    }
  }
  return std::nullopt;
}

}  // namespace

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "12", .seed = seed, .lab_version = 3};
  for (const char* list : {"orders", ".later"}) {
    for (uint64_t i = make.number(10, 14); i > 0; --i) {
      const std::string id = make.word(8);
      data.lists[list].push_back(fmt::format("order {} of {} EUR", id, make.number(1, 900)));
    }
  }
  data.topics = {{.name = "orders", .fill = "orders", .secret = true},
                 {.name = "invoices"},
                 {.name = "mails"}};
  data.faults = {
      fmt::format("delay Produce of invoices at record {} after 3000 ms", make.number(3, 7))};
  data.faults.push_back(
      fmt::format("crash WORKER=invoice reading orders writing invoices from record {} of orders",
                  data.list("orders").size() + 1));
  data.faults.push_back(
      fmt::format("crash WORKER=mail reading invoices writing mails from record {} of mails",
                  make.number(2, 6)));
  data.broker = with_session_timeout(2'000);
  data.together = true;
  auto act = [](const Stage& stage) {
    return Environment{{"WORKER", stage.worker}, {"SOURCE", stage.source}, {"SINK", stage.sink}};
  };
  data.acts = {act(stages[0]), act(stages[0]), act(stages[1])};
  return data;
}

std::vector<Action> cue(const Model& model) {
  std::vector<Action> deeds = {action::StartProgram{3}};  // the other worker
  if (model.fault(suspend_fault) != nullptr) {
    deeds.insert(deeds.end(), {action::SuspendProgram{1}, action::StartProgram{2}});
  }
  if (const auto taken_over_us = takeover_time_us(model)) {
    deeds.emplace_back(action::ResumeProgram{1});
    if (find_program(model, suspended_program, ProgramState::Is::Ended) != nullptr &&
        model.requests.back().arrived_us > *taken_over_us + undisturbed_us) {
      deeds.emplace_back(action::SendList{".later", "orders"});
    }
  }
  return deeds;
}

ExpectedTopic expected_output(const Model& model, const Stage& stage) {
  ExpectedTopic wanted{.topic = stage.sink};
  for (const Record& order : model.log("orders")) {
    if (!order.by_program()) {
      wanted.records.push_back({stage.prefix + order.value.value_or("")});
    }
  }
  return wanted;
}

}  // namespace kraftlab::exactly_once
