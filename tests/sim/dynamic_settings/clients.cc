// Rows for connections, listeners and client quotas.
#include <list>

#include "protocol/api/03_metadata.h"
#include "protocol/api/19_create_topics.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

// --- connections. A trial has two from the start: its socket, and the one that changes settings.

bool closes_the_least_recently_used(Trial& trial) {
  trial.start();
  Socket idle(trial.script());
  Socket newer(trial.script());
  require(idle.is_served() && newer.is_served() && trial.socket().is_served(), "all are served");
  trial.change();
  require(newer.is_served() && trial.socket().is_served(), "the others stay open");
  return idle.is_closed();
}

bool admits_a_waiting_client(Trial& trial) {
  trial.start();
  Socket waiting(trial.script());
  require(!waiting.is_served() && !waiting.is_closed(), "a client waits");
  trial.change();
  return waiting.is_served();
}

// Connections from before the change count towards the limit, and stay open.
bool turns_new_connections_away(Trial& trial) {
  trial.start();
  trial.change();
  require(trial.socket().is_served(), "an open connection is served");
  return !Socket(trial.script()).is_served();
}

bool slows_new_connections(Trial& trial) {
  trial.start();
  std::list<Socket> earlier;
  while (earlier.size() < 15) {
    earlier.emplace_back(trial.script());
  }
  trial.change();
  return !Socket(trial.script()).is_served();
}

// --- listeners

constexpr uint16_t other_port = 9094;

std::string listeners_with(const std::string& more) {
  return "PLAINTEXT://10.0.0.1:9092,CONTROLLER://10.0.0.1:9093" + more;
}

bool opens_a_listener(Trial& trial) {
  trial.start();
  trial.change({{"listener.security.protocol.map", trial.row().after},
                {"listeners", listeners_with(",OTHER://10.0.0.1:9094")}});
  return Socket(trial.script(), other_port).is_served();
}

bool closes_a_listener_with_its_connections(Trial& trial) {
  trial.start({.prepare = [](SimMachine& machine) {
    machine.properties["advertised.listeners"] = listeners_with("");
    machine.properties["listener.security.protocol.map"] += ",OTHER:PLAINTEXT";
  }});
  Socket open(trial.script(), other_port);
  require(open.is_served(), "the listener serves");
  trial.change();
  return open.is_closed() && !Socket(trial.script(), other_port).is_served();
}

// --- quotas: what a client used before the change counts, too

template <class Response, class Request>
bool throttles_the_same_request(Trial& trial, const Request& request) {
  require(trial.socket().ask<Response>(request).throttle_time_ms == 0, "it is within its quota");
  trial.change();
  return trial.socket().ask<Response>(request).throttle_time_ms > 0;
}

bool throttles_a_producer(Trial& trial) {
  trial.start();
  const Bytes batch = trial.batch_of({.value_bytes = 6'000});
  return throttles_the_same_request<ProduceResponse>(trial, trial.produce_request(batch));
}

bool throttles_a_consumer(Trial& trial) {
  trial.start();
  trial.append({.value_bytes = 6'000});
  return throttles_the_same_request<FetchResponse>(trial, trial.fetch_request(0));
}

bool throttles_any_request(Trial& trial) {
  trial.start();
  return throttles_the_same_request<MetadataResponse>(trial, MetadataRequest{});
}

bool throttles_new_topics(Trial& trial) {
  trial.start();
  const auto throttle_ms = [&](const char* name) {
    const CreateTopicsRequest request{.topics = {{name, 2, 1}}};
    return trial.socket().ask<CreateTopicsResponse>(request).throttle_time_ms;
  };
  require(throttle_ms("first") == 0, "it is within its quota");
  trial.change();
  throttle_ms("second");  // it takes more than there is, and the next one pays
  return throttle_ms("third") > 0;
}

}  // namespace

std::vector<Row> rows_of_clients() {
  using enum Level;
  return {
      {Broker, "max.connections", "100", "3", closes_the_least_recently_used},
      {Broker, "max.connections", "2", "100", admits_a_waiting_client},
      {Broker, "max.connections.per.ip", "100", "1", turns_new_connections_away},
      {Broker, "max.connections.per.ip.overrides", "", address_of(socket_machine) + ":1",
       turns_new_connections_away},
      {Broker, "max.connection.creation.rate", "100", "1", slows_new_connections},

      {Broker, "listener.security.protocol.map", "",
       "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OTHER:PLAINTEXT", opens_a_listener},
      {Broker, "listeners", listeners_with(",OTHER://10.0.0.1:9094"), listeners_with(""),
       closes_a_listener_with_its_connections},

      {Quota, "connection_creation_rate", "100", "1", slows_new_connections},
      {Quota, "consumer_byte_rate", "1000000", "1000", throttles_a_consumer},
      {Quota, "controller_mutation_rate", "100", "0.1", throttles_new_topics},
      {Quota, "producer_byte_rate", "1000000", "1000", throttles_a_producer},
      {Quota, "request_percentage", "100", "0.0001", throttles_any_request},
  };
}

}  // namespace kafka::sim::dynamic
