#include "labs/25_operate/brokers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "broker/base/text.h"
#include "labs/grader/verdict/check.h"
#include "labs/local/os/words.h"

namespace kraftlab::operate {
namespace {

constexpr int64_t second_look_us = 1'500'000;
// The longest wait for a first partition to move. The one broker that the new broker can reach may
// lead no partition.
constexpr int64_t first_move_us_max = 5'000'000;
constexpr int64_t slow_us_max = 20'000'000;

std::set<int> brokers_in(std::string_view list) {
  std::set<int> brokers;
  for (const std::string& word : split_at(',', list)) {
    if (const auto broker = number_in(word, 1, broker_count)) {
      brokers.insert(*broker);
    }
  }
  return brokers;
}

std::vector<Placement> placements_in(const action::Replicas& survey) {
  std::vector<Placement> placements;
  for (const std::string& line : split_at(';', survey.partitions)) {
    if (const auto parts = arguments_in("{} on {} in sync {}", std::string_view(line))) {
      placements.push_back({.partition = std::string(kafka::trim(parts->at(0))),
                            .replicas = brokers_in(parts->at(1)),
                            .in_sync = brokers_in(parts->at(2))});
    }
  }
  return placements;
}

// Whether the program has sent a request after `since_us`, and another one some time later. After
// slow_us_max, it is true anyway.
bool has_looked_twice(const Model& model, int64_t since_us) {
  int64_t first_us = INT64_MAX;
  for (const Fact& request : model.requests) {
    if (request.by_program() && request.arrived_us >= since_us) {
      first_us = std::min(first_us, request.arrived_us);
      if (request.arrived_us - first_us >= second_look_us) {
        return true;
      }
    }
  }
  return !model.requests.empty() && model.requests.back().arrived_us - slow_us_max > since_us;
}

// Cuts a broker off from the other brokers. The new broker keeps its link to one broker that stays,
// so some partitions finish their move long before the others.
void cut_off(const Model& model, std::vector<Action>& due, int broker) {
  bool spares_one = broker == variable(model, "NEW_BROKER");
  for (int other = 1; other <= broker_count; ++other) {
    if (other != broker &&
        (other == variable(model, "OLD_BROKER") || !std::exchange(spares_one, false))) {
      due.emplace_back(action::CutLink{.node = broker, .other = other});
    }
  }
}

// Returns from when a program can see that this broker is behind, or INT64_MAX if it cannot yet.
// For the new broker, the program should also see that some partitions have moved.
int64_t slow_since_us(const Model& model, int broker) {
  if (broker != variable(model, "NEW_BROKER")) {
    return deed_time_us(model, action::RestartNode{broker});
  }
  const auto move = std::ranges::find_if(model.changes, [&](const AdminChange& change) {
    return change.took_effect() && change.targets.contains(broker);
  });
  const int64_t started_us = deed_time_us(model, action::RestartNode{broker});
  if (move == model.changes.end() || started_us == INT64_MAX) {
    return INT64_MAX;
  }
  const auto moved = std::ranges::find_if(model.events, [&](const Event& event) {
    const auto* state = std::get_if<kafka::evidence::LeaderState>(&event.state);
    return state != nullptr && std::ranges::count(state->isr, broker) > 0 &&
           event.time_us > move->arrived_us;
  });
  return std::min(std::max(move->arrived_us, started_us) + first_move_us_max,
                  moved != model.events.end() ? moved->time_us : INT64_MAX);
}

}  // namespace

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "25", .seed = seed};
  std::vector<int> brokers = {1, 2, 3, 4};
  const auto spare = brokers.begin() + static_cast<int>(make.number(0, 3));
  data.spare_nodes = {*spare};
  brokers.erase(spare);
  const int old = brokers[make.number(0, 2)];
  data.lists[".topics"] = {"orders", "audit-" + make.word(6)};
  for (const std::string& topic : data.list(".topics")) {
    std::vector<std::string> partitions;
    for (uint64_t i = make.number(2, 3); i > 0; --i) {
      std::ranges::rotate(brokers, brokers.begin() + 1);
      partitions.push_back(fmt::format("{}", fmt::join(brokers, ":")));
    }
    data.topics.push_back(
        {.name = topic, .replicas = fmt::format("{}", fmt::join(partitions, ","))});
  }
  data.nodes = {"broker", "broker", "broker", "broker", "controller"};
  data.broker = {{"min.insync.replicas", "2"},
                 {"replica.fetch.backoff.ms", "200"},
                 {"broker.heartbeat.interval.ms", "300"}};
  data.acts = {{{"NEW_BROKER", std::to_string(data.spare_nodes[0])},
                {"OLD_BROKER", std::to_string(old)},
                {"THROTTLE", std::to_string(make.number(5, 20) * 100'000)}}};
  data.customers = {"orders"};
  data.watched_files = {"nodes.txt"};
  return data;
}

int variable(const Model& model, const char* name) {
  return number_in(model.run.acts.at(0).at(name), 1, INT_MAX).value_or(0);
}

std::vector<Action> cue(const Model& model) {
  std::vector<Action> due;
  std::set<int> stopped;
  std::set<int> slow;
  const int newcomer = variable(model, "NEW_BROKER");
  for (int number = 1; const action::FileLine& line : actions_of<action::FileLine>(model)) {
    const auto words = arguments_in("{} {}", line.text);
    const int broker = words ? number_in(words->at(1), 1, broker_count).value_or(0) : 0;
    Action order = action::Note{};
    if (broker != 0 && words->at(0) == "stop") {
      order = action::StopNode{broker};
      stopped.insert(broker);
    } else if (broker != 0) {
      order = action::RestartNode{broker};
      if (broker == newcomer || (stopped.contains(broker) && slow.size() == slow.count(newcomer))) {
        slow.insert(broker);
        cut_off(model, due, broker);
      }
    }
    due.emplace_back(action::ServeOrder{.number = number++, .action = to_text(order)});
  }
  for (const int broker : slow) {
    if (has_looked_twice(model, slow_since_us(model, broker))) {
      due.emplace_back(action::HealNode{broker});
    }
  }
  if (find_program(model, 1, ProgramState::Is::Ended) != nullptr) {
    due.emplace_back(action::SurveyReplicas{});
  }
  return due;
}

std::vector<Step> steps_of(const Model& model) {
  std::vector<Step> steps;
  std::vector<Placement> surveyed;
  for (const Deed& deed : model.deeds) {
    if (const auto survey = action_in<action::Replicas>(deed)) {
      surveyed = placements_in(*survey);
    } else if (const auto stop = action_in<action::StopNode>(deed)) {
      steps.push_back({.deed = deed, .broker = stop->node, .is_stop = true, .before = surveyed});
    } else if (const auto start = action_in<action::RestartNode>(deed)) {
      steps.push_back({.deed = deed, .broker = start->node});
    }
  }
  return steps;
}

std::set<int> running_brokers(const Model& model) {
  std::set<int> running = {1, 2, 3, 4};
  running.erase(variable(model, "NEW_BROKER"));
  for (const Step& step : steps_of(model)) {
    if (step.is_stop) {
      running.erase(step.broker);
    } else {
      running.insert(step.broker);
    }
  }
  return running;
}

std::vector<Placement> final_placements(const Model& model) {
  const Event* end = find_program(model, 1, ProgramState::Is::Ended);
  for (const Deed& deed : model.deeds) {
    const auto survey = action_in<action::Replicas>(deed);
    if (survey && end != nullptr && deed.time_us > end->time_us) {
      return placements_in(*survey);
    }
  }
  return {};
}

}  // namespace kraftlab::operate
