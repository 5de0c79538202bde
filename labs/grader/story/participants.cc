#include "labs/grader/story/participants.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/model/node_requests.h"

namespace kraftlab {
namespace {

std::string role_in_act(const Environment& act) {
  for (const char* variable : {"CLIENT_ID", "WORKER", "ROLE"}) {
    if (const auto found = act.find(variable); found != act.end()) {
      return found->second;
    }
  }
  return "";
}

}  // namespace

std::string name_of_act(const std::vector<Environment>& acts, int program) {
  if (acts.size() < 2) {
    return "The program";
  }
  const size_t act = static_cast<size_t>(program) - 1;
  const std::string role = act < acts.size() ? role_in_act(acts[act]) : "";
  if (role.empty()) {
    const bool is_instance = act < acts.size() && acts[act].contains("INSTANCE");
    return fmt::format("{} {}", is_instance ? "Instance" : "Program", program);
  }
  return std::ranges::count(acts, role, role_in_act) > 1 ? fmt::format("{}-{}", role, program)
                                                         : role;
}

std::vector<std::string> Participants::of(const Model& model) {
  std::vector<std::string> speakers(model.exchanges.size());
  for (const Fetch& fetch : model.fetches) {
    if (fetch.replica >= 0) {
      speakers[fetch.frame - 1] = fmt::format("n{}", fetch.replica);
    }
  }
  for (size_t i = 0; i < speakers.size(); ++i) {
    const Fact& fact = model.requests[i];
    if (!speakers[i].empty()) {
      continue;
    }
    if (fact.sender == Sender::Node) {
      speakers[i] = fmt::format("n{}", node_with_client_id(fact.client_id).value_or(fact.node));
    } else if (fact.sender == Sender::Grader) {
      speakers[i] = lab_speaker;
    } else {
      speakers[i] = std::string(client_speaker_prefix) + client_name(model, model.exchanges[i]);
    }
  }
  for (auto& [client, seats] : seats_) {
    std::ranges::for_each(seats, [&](Seat& seat) { release(seat, INT64_MAX); });
    while (!seats.empty() && seats.back().connections.empty()) {
      seats.pop_back();
    }
  }
  std::erase_if(seats_, [](const auto& client) { return client.second.empty(); });
  closed_.clear();
  return speakers;
}

std::string Participants::client_name(const Model& model, const Exchange& exchange) {
  const Fact& fact = model.requests[exchange.frame - 1];
  const std::string id = fact.client_id.empty() ? "client" : fact.client_id;
  if (!model.run.lab.empty()) {
    const bool has_company = model.run.together && model.run.acts.size() > 1 && fact.program > 0;
    return has_company ? name_of_act(model.run.acts, fact.program) : id;
  }
  const std::string host = exchange.peer.substr(0, exchange.peer.rfind(':'));
  const int64_t process = exchange.process.id;
  std::vector<Seat>& seats = seats_[id];
  auto seat = std::ranges::find_if(seats, [&](const Seat& one) {
    return one.connections.contains(exchange.connection) ||
           (process != 0 && one.process == process);
  });
  if (seat == seats.end()) {
    seat = std::ranges::find_if(seats, [&](const Seat& one) {
      return one.host == host && (process == 0 || one.process == 0);
    });
  }
  if (seat == seats.end()) {
    std::ranges::for_each(seats, [&](Seat& one) { release(one, exchange.time_us); });
    seat = std::ranges::find_if(seats, [](const Seat& one) { return one.connections.empty(); });
    seat = seat == seats.end() ? seats.emplace(seat) : seat;
    *seat = {.host = host};
  }
  seat->process = process != 0 ? process : seat->process;
  seat->connections.insert(exchange.connection);
  return seat == seats.begin() ? id : fmt::format("{} ({})", id, seat - seats.begin() + 1);
}

void Participants::release(Seat& seat, int64_t time_us) const {
  std::erase_if(seat.connections, [&](uint64_t connection) {
    const auto closed = closed_.find(connection);
    return closed != closed_.end() && closed->second <= time_us;
  });
}

}  // namespace kraftlab
