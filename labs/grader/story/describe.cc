#include "labs/grader/story/describe.h"

#include <fmt/format.h>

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

// Returns "connection 7", or "node 2, connection 7" in a run on several nodes. A restarted node is
// "node 2 (start 3)". node_connection() packs these numbers into the id.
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

}  // namespace

std::string describe(const Exchange& exchange) {
  using enum kafka::Direction;
  const auto key = static_cast<kafka::ApiKey>(exchange.header.api_key);
  std::string line =
      fmt::format("frame {:<4} {} ({}, {})  {} v{}\n      asks    {}\n", exchange.frame,
                  shown_connection(exchange.connection), exchange.peer,
                  exchange.header.client_id.value_or("no client id"), kafka::name(key),
                  exchange.header.api_version, body_of(exchange, Request, kafka::Notation::Text));
  if (!exchange.fault.empty()) {
    line += fmt::format("      fault   {}\n", exchange.fault.text());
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
  return json_line({{"deed", deed.text}, {"time_us", deed.time_us}, {"node", deed.node}});
}

std::string describe_json(const Event& event) {
  return json_line({{"event", to_string(event.state)},
                    {"time_us", event.time_us},
                    {"node", event.node},
                    {"state", state_json(event.state)}});
}

std::string describe_json(const Exchange& exchange) {
  using enum kafka::Direction;
  const auto body = [&](kafka::Direction direction) {
    return Json::parse(body_of(exchange, direction, kafka::Notation::Json));
  };
  const Json line = {{"frame", exchange.frame},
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
                     {"response", exchange.response ? body(Response) : Json()},
                     {"fault", exchange.fault.text()}};
  return json_line(line);
}

}  // namespace kraftlab
