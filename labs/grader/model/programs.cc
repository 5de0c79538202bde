// Reads the model's programs: when each ran, which connections it opened, and where it crashed.
#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <variant>

#include "broker/evidence/registry_client.h"
#include "labs/grader/model/node_requests.h"
#include "labs/grader/model/parts.h"
#include "labs/grader/model/program_names.h"
#include "protocol/api/18_api_versions.h"

namespace kraftlab {
namespace {

void read_incarnations(Model& model) {
  using Is = ProgramState::Is;
  for (const Event& event : model.events) {
    const auto* state = std::get_if<ProgramState>(&event.state);
    if (state != nullptr && state->is == Is::Started) {
      model.incarnations.push_back({state->program, state->process, event.time_us});
    }
    for (Incarnation& one : model.incarnations) {
      // Evidence of the earliest releases has no process id, so 0 matches any process.
      if (state != nullptr && one.program == state->program && one.ended_us == INT64_MAX &&
          (state->process == 0 || state->process == one.process)) {
        one.is = state->is;
        one.status = state->status;
        const bool is_over = one.is == Is::Killed || one.is == Is::Stopped || one.is == Is::Ended;
        one.ended_us = is_over ? event.time_us : INT64_MAX;
      }
    }
  }
}

bool has_client_id(const Model& model, const Incarnation& one, const std::string& client_id) {
  const auto act = static_cast<size_t>(one.program - 1);
  return act < model.run.acts.size() && is_client_of(model.run.acts[act], client_id);
}

// A lab's nodes use listeners of their own, so no program can pose as one by its client id.
bool is_between_nodes(const Model& model, const Exchange& exchange) {
  if (exchange.listener == "CONTROLLER" || exchange.listener == "INTERNAL") {
    return model.run.compose.empty() && is_nodes_request(exchange);
  }
  return model.run.lab.empty() && is_replicas_request(exchange);
}

// Returns whether the process may be the grader's, which sent the requests before the first program
// started. A busy broker may have failed to identify this process or the grader's. Then the result
// is true, and the client id decides.
bool may_be_graders_process(const Model& model, const kafka::evidence::PeerProcess& process) {
  if (process.id == 0 || !model.run.nodes.empty() || model.incarnations.empty()) {
    return true;
  }
  bool knows_one = false;
  for (const Exchange& exchange : model.exchanges) {
    if (exchange.time_us >= model.incarnations[0].started_us) {
      break;
    }
    if (exchange.process == process) {
      return true;
    }
    knows_one = knows_one || exchange.process.id != 0;
  }
  return !knows_one;
}

// Returns who opened a connection, and the index of its incarnation or -1, judging by the
// connection's first request. The sender's process group is used first, where it is known.
std::pair<Sender, int> sender_of(const Model& model, const Exchange& first) {
  const std::string client_id = first.header.client_id.value_or("");
  std::vector<int> running;
  std::vector<int> named;
  for (int i = 0; const Incarnation& one : model.incarnations) {
    if (one.process != 0 && one.process == first.process.group) {
      return {Sender::Program, i};
    }
    if (one.started_us <= first.time_us && first.time_us <= one.ended_us) {
      (has_client_id(model, one, client_id) ? named : running).push_back(i);
    }
    ++i;
  }
  if (is_between_nodes(model, first)) {
    return {Sender::Node, -1};
  }
  const bool is_setup =
      model.end ? first.time_us < model.end->began_us
                : !model.incarnations.empty() && first.time_us < model.incarnations[0].started_us;
  const bool is_between_acts = !model.incarnations.empty() && running.empty() && named.empty();
  const bool is_graders_id =
      client_id == grader_client_id || client_id == kafka::evidence::registry_client_id;
  if (is_setup || (is_graders_id && may_be_graders_process(model, first.process)) ||
      // In earlier releases, the grader of lab 06 wrote between programs with this client id.
      (client_id == "console-producer" && is_between_acts)) {
    return {Sender::Grader, -1};
  }
  const std::vector<int>& possible = named.empty() ? running : named;
  return {Sender::Program, possible.size() == 1 ? possible[0] : -1};
}

Fact request_fact(const Model& model, const Exchange& exchange, std::pair<Sender, int> from) {
  const auto [sender, incarnation] = from;
  const FiredFault& fault = exchange.fault;
  const kafka::FaultTraits& traits = fault.plan().traits();
  const bool is_withheld = traits.response == kafka::ResponseHandling::Swallow ||
                           traits.response == kafka::ResponseHandling::Close ||
                           (fault.is(FaultAction::Crash) && !fault.is_at_delivery());
  return {
      .frame = {exchange.frame},
      .connection = exchange.connection,
      .node = kafka::evidence::node_of(exchange.connection),
      .sender = sender,
      .program = incarnation < 0 ? 0 : model.incarnations[static_cast<size_t>(incarnation)].program,
      .incarnation = incarnation,
      .client_id = exchange.header.client_id.value_or(""),
      .arrived_us = exchange.time_us,
      .handled_us = exchange.response_time_us,
      .answered_us = is_withheld ? 0 : exchange.sent_time_us,
      .error = exchange.response ? int16_t{0} : no_answer,
      .is_dropped = traits.request != kafka::RequestHandling::Handle ||
                    (fault.is(FaultAction::Crash) && fault.moment() != CrashMoment::After),
      .is_rejected = fault.is(FaultAction::Reject)};
}

// Returns the client library that the program's files show, which works even if it never connects.
// Otherwise returns the last library that named itself in ApiVersions.
Client client_used(const Model& model) {
  Client client = client_named(model.end ? model.end->client : "");
  if (client != Client::Unknown) {
    return client;
  }
  for_each<kafka::ApiVersionsRequest, kafka::ApiVersionsResponse>(
      model, [&](const Exchange& exchange, const kafka::ApiVersionsRequest& request, const auto*) {
        const Client named = client_named(request.client_software_name);
        client = named != Client::Unknown && model.fact_of(exchange).by_program() ? named : client;
      });
  return client;
}

}  // namespace

const Fact* Model::fault_of(int incarnation) const {
  const auto crash = std::ranges::find(crashes, incarnation, &Crash::incarnation);
  const auto rejection = std::ranges::find_if(requests, [&](const Fact& request) {
    return request.is_rejected && request.incarnation == incarnation;
  });
  return crash != crashes.end() ? &*crash : rejection != requests.end() ? &*rejection : nullptr;
}

Message Model::fault_of_sender(const Fact& fact) const {
  const Fact* fault = fault_of(fact.incarnation);
  return fault != nullptr ? fault_line(fault->frame) : Message();
}

void read_programs(Model& model) {
  read_incarnations(model);
  std::map<uint64_t, std::pair<Sender, int>> senders;
  const std::vector<std::string>& planned = model.run.faults;
  for (const Exchange& exchange : model.exchanges) {
    // A connection that seemed to be a node's is examined again at each request, because its first
    // request, ApiVersions, does not tell a node from a tool.
    const auto known = senders.find(exchange.connection);
    if (exchange.sequence == 0 || known == senders.end() ||
        (known->second.first == Sender::Node && !is_between_nodes(model, exchange))) {
      senders[exchange.connection] = sender_of(model, exchange);
    }
    model.requests.push_back(request_fact(model, exchange, senders[exchange.connection]));
    if (const FiredFault& fault = exchange.fault; fault.is_crash()) {
      model.crashes.push_back(
          {model.requests.back(),
           static_cast<size_t>(std::ranges::find(planned, fault.plan().text) - planned.begin()),
           fault.moment() == CrashMoment::After, fault.step()});
    }
  }
  model.client = client_used(model);
}

}  // namespace kraftlab
