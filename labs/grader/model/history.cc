#include "labs/grader/model/history.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <variant>

#include "broker/evidence/format.h"
#include "labs/grader/model/seal.h"
#include "labs/grader/story/run_entries.h"
#include "protocol/inspect.h"

namespace kraftlab {
namespace {

namespace evidence = kafka::evidence;

std::span<const uint8_t> as_bytes(const std::string& text) {
  return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}

std::string body_of(const Exchange& exchange, kafka::Direction direction,
                    kafka::Notation notation) {
  const std::string& body =
      direction == kafka::Direction::Request ? exchange.request : *exchange.response;
  return kafka::inspect(exchange.header.api_key, exchange.header.api_version, direction, notation,
                        as_bytes(body));
}

// Names of groups may hold any bytes.
std::string json_line(const char* kind, const std::string& text, int64_t time_us, int node) {
  const nlohmann::ordered_json line = {{kind, text}, {"time_us", time_us}, {"node", node}};
  return line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// "connection 7"; in a run on several nodes "node 2, connection 7", and which of its starts it was
// (node_connection).
std::string shown_connection(uint64_t connection) {
  const int node = evidence::node_of(connection);
  if (node == 0) {
    return fmt::format("connection {}", connection);
  }
  const auto start = connection >> 40 & 0xff;
  return fmt::format("node {}{}, connection {}", node,
                     start > 1 ? fmt::format(" (start {})", start) : "",
                     connection & 0xff'ffff'ffff);
}

bool is_description(const evidence::Entry& entry) {
  return entry.type == evidence::Type::Run;
}

}  // namespace

const Exchange* History::fault(size_t n) const {
  for (const Exchange& exchange : exchanges) {
    if (n < run.faults.size() && exchange.fault == run.faults[n]) {
      return &exchange;
    }
  }
  return nullptr;
}

std::string History::fault_line(size_t n) const {
  const Exchange* exchange = fault(n);
  if (exchange == nullptr) {
    return {};
  }
  const std::string api(kafka::name(static_cast<kafka::ApiKey>(exchange->header.api_key)));
  const std::string& plan = exchange->fault;
  const std::string what = plan.substr(0, plan.find(' '));
  const std::string frame = fmt::format("frame {} ({})", exchange->frame, api);
  if (what == "lose") {
    return fmt::format("the answer to {} was lost after the broker handled it (fired)", frame);
  }
  if (what == "error") {
    const size_t begin = plan.find(' ') + 1;
    return fmt::format("{} was rejected with {} (fired)", frame,
                       plan.substr(begin, plan.find(' ', begin) - begin));
  }
  if (what == "mute") {
    return fmt::format("the program was killed after {} was handled, before the answer (fired)",
                       frame);
  }
  if (what == "stall") {
    return fmt::format("the program was killed before the broker handled {} (fired)", frame);
  }
  if (const size_t then = plan.find(" then "); what == "mark" && then != std::string::npos) {
    return fmt::format("{} came: {} (fired)", frame, plan.substr(then + 6));
  }
  return fmt::format("{}: {} (fired)", frame, plan);
}

const Event* find_program(const History& history, int program, ProgramState::Is is) {
  const auto found = std::ranges::find_if(history.events, [&](const Event& event) {
    const auto* state = std::get_if<ProgramState>(&event.state);
    return state != nullptr && state->program == program && state->is == is;
  });
  return found == history.events.end() ? nullptr : &*found;
}

Result<History> read_history(std::string_view evidence_file) {
  const auto entries = TRY(evidence::read_all(evidence_file));
  return read_history(entries);
}

Result<History> read_history(const std::vector<evidence::Entry>& entries) {
  if (!std::ranges::any_of(entries, is_description)) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       "the evidence does not say which run it is from");
  }
  auto seen = TRY(evidence::history_of(entries));
  History history{std::move(seen), {}, {}};
  for (const evidence::Entry& entry : entries) {
    if (entry.type == evidence::Type::Run) {
      auto run = TRY(parse_run_data(entry.text));
      history.run = std::move(run);
    } else if (entry.type == evidence::Type::End) {
      auto end = TRY(parse_run_end(entry.text));
      history.end = std::move(end);
      history.is_sealed = has_seal(entry.text);
    }
  }
  return history;
}

std::string describe(const Exchange& exchange) {
  using enum kafka::Direction;
  const auto key = static_cast<kafka::ApiKey>(exchange.header.api_key);
  std::string line =
      fmt::format("frame {:<4} {} ({}, {})  {} v{}\n      asks    {}\n", exchange.frame,
                  shown_connection(exchange.connection), exchange.peer,
                  exchange.header.client_id.value_or("no client id"), kafka::name(key),
                  exchange.header.api_version, body_of(exchange, Request, kafka::Notation::Text));
  if (!exchange.fault.empty()) {
    line += fmt::format("      fault   {}\n", exchange.fault);
  }
  const int64_t waited_us = exchange.sent_time_us - exchange.response_time_us;
  if (exchange.response && waited_us != 0) {
    line += exchange.sent_time_us == 0
                ? "      left    never: the connection closed first\n"
                : fmt::format("      left    {} ms later\n", waited_us / 1000);
  }
  line += exchange.response
              ? fmt::format("      gets    {}", body_of(exchange, Response, kafka::Notation::Text))
              : "      gets    no answer";
  return line;
}

std::string describe(const Event& event) {
  const std::string where = event.node > 0 ? fmt::format("node {}  ", event.node) : "";
  return fmt::format("        now  {}{}", where, to_string(event.state));
}

std::string describe_json(const Deed& deed) {
  return json_line("deed", deed.text, deed.time_us, deed.node);
}

std::string describe_json(const Event& event) {
  std::string line = json_line("event", to_string(event.state), event.time_us, event.node);
  line.pop_back();
  return line + ",\"state\":{" + state_json(event.state) + "}}";
}

std::string describe_json(const Exchange& exchange) {
  using enum kafka::Direction;
  const auto body = [&](kafka::Direction direction) {
    return nlohmann::ordered_json::parse(body_of(exchange, direction, kafka::Notation::Json));
  };
  const nlohmann::ordered_json line = {
      {"frame", exchange.frame},
      {"time_us", exchange.time_us},
      {"connection", exchange.connection},
      {"listener", exchange.listener},
      {"peer", exchange.peer},
      {"process", exchange.process.id},
      {"process_group", exchange.process.group},
      {"client_id", exchange.header.client_id.value_or("")},
      {"api", kafka::name(static_cast<kafka::ApiKey>(exchange.header.api_key))},
      {"version", exchange.header.api_version},
      {"correlation_id", exchange.header.correlation_id},
      {"request", body(Request)},
      {"response_time_us", exchange.response_time_us},
      {"sent_time_us", exchange.sent_time_us},
      {"response", exchange.response ? body(Response) : nlohmann::ordered_json()},
      {"fault", exchange.fault}};
  return line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace kraftlab
