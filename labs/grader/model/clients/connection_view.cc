// Which connections belong to one client. The client id decides. Processes and addresses separate
// the clients of one id only where they are comparable, because containers and relays hide both.
#include "labs/grader/model/clients/connection_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "protocol/api/03_metadata.h"
#include "protocol/api/18_api_versions.h"

namespace kraftlab {
namespace {

// Returns the library that a software name or a default client id stands for.
Library library_named(std::string_view name) {
  using enum Library;
  constexpr std::pair<std::string_view, Library> words[] = {{"librdkafka", Librdkafka},
                                                            {"rdkafka", LibrdkafkaBinding},
                                                            {"confluent-kafka", LibrdkafkaBinding},
                                                            {"apache-kafka-java", Java},
                                                            {"kafka-python", KafkaPython},
                                                            {"aiokafka", Aiokafka},
                                                            {"faststream", Aiokafka},
                                                            {"kafkajs", KafkaJs},
                                                            {"sarama", Sarama},
                                                            {"kafka-go", KafkaGo}};
  for (const auto& [word, library] : words) {
    if (name.contains(word)) {
      return library;
    }
  }
  return name == "kgo" ? FranzGo : Unknown;
}

// kafka-go and aiokafka both begin with version 0 of ApiVersions, and differ in their other versions.
Library library_by_versions(const Connection& connection) {
  using kafka::ApiKey;
  using enum Library;
  static const std::map<std::pair<ApiKey, int>, Library> known = {
      {{ApiKey::Metadata, 5}, Aiokafka},  {{ApiKey::Fetch, 11}, Aiokafka},
      {{ApiKey::JoinGroup, 5}, Aiokafka}, {{ApiKey::Metadata, 6}, KafkaGo},
      {{ApiKey::Metadata, 8}, KafkaGo},   {{ApiKey::Produce, 8}, KafkaGo},
      {{ApiKey::Fetch, 10}, KafkaGo},     {{ApiKey::JoinGroup, 2}, KafkaGo}};
  for (const Exchange* exchange : connection.exchanges) {
    const auto found =
        known.find({static_cast<ApiKey>(exchange->header.api_key), exchange->header.api_version});
    if (found != known.end()) {
      return found->second;
    }
  }
  return Unknown;
}

// A library that does not send its name is recognized by its default client id, or by its versions.
Library library_of(const Connection& connection) {
  const std::string id = connection.exchanges.front()->header.client_id.value_or("");
  if (id == "console-consumer" || id == "console-producer") {
    return Library::ConsoleTool;
  }
  int version = -1;
  for (const Exchange* exchange : connection.exchanges) {
    if (const auto greeting = request_in<kafka::ApiVersionsRequest>(*exchange)) {
      if (!greeting->client_software_name.empty()) {
        return library_named(greeting->client_software_name);
      }
      version = exchange->header.api_version;
    }
  }
  if (const Library named = library_named(id); named != Library::Unknown) {
    return named;
  }
  return version == 2   ? Library::KafkaJs
         : version == 0 ? library_by_versions(connection)
                        : Library::Unknown;
}

// Returns whether the connection shows a program from its start to its end: the program looked up
// its topic, and then finished its work.
bool is_self_contained(const Connection& connection) {
  using kafka::ApiKey;
  bool has_looked_up = false;
  bool has_worked = false;
  for (const Exchange* exchange : connection.exchanges) {
    const auto api = static_cast<ApiKey>(exchange->header.api_key);
    if (api == ApiKey::Produce && !exchange->response) {
      return false;
    }
    has_worked |= has_looked_up && (api == ApiKey::Produce || api == ApiKey::Fetch);
    has_looked_up |= api == ApiKey::Metadata;
  }
  return has_worked;
}

// Where the connections with one client id come from.
class Origins {
 public:
  void add(const Connection& connection) {
    const Exchange& first = *connection.exchanges.front();
    const int node = kafka::evidence::node_of(first.connection);
    if (is_local(connection)) {
      by_process_[first.process.id].push_back(&connection);
      local_nodes_.insert(node);
    } else {
      remote_hosts_[node].insert(connection.host);
    }
  }

  std::string of(const Connection& connection) const {
    if (is_local_to_some_brokers()) {
      return "";
    }
    if (!is_local(connection)) {
      return has_several_hosts() ? connection.host : "";
    }
    const kafka::evidence::PeerProcess& process = connection.exchanges.front()->process;
    if (process.id == 0) {
      return "";
    }
    return by_process_.at(process.id).size() == 1 && relay_groups_.contains(process.group)
               ? fmt::format("group {}", process.group)
               : fmt::format("process {}", process.id);
  }

  // Call this after add(). A relay may start a process for each connection, and a script for each
  // run of kcat. Only the relay's processes have connections that depend on others.
  void find_relays() {
    for (const auto& own : std::views::values(by_process_)) {
      if (own.size() == 1 && !is_self_contained(*own[0])) {
        relay_groups_.insert(own[0]->exchanges.front()->process.group);
      }
    }
  }

 private:
  static bool is_local(const Connection& connection) {
    return connection.exchanges.front()->process.id != 0 || is_loopback(connection.host);
  }

  // If a client runs in a broker's container, that broker sees its process, and the other brokers
  // see an address.
  bool is_local_to_some_brokers() const {
    return std::ranges::any_of(std::views::keys(remote_hosts_), [&](int node) {
      return local_nodes_.size() > local_nodes_.count(node);
    });
  }

  // Two brokers may see the same host under different addresses.
  bool has_several_hosts() const {
    return std::ranges::any_of(remote_hosts_, [](auto& node) { return node.second.size() > 1; });
  }

  std::map<int, std::vector<const Connection*>> by_process_;
  std::set<int> relay_groups_;
  std::set<int> local_nodes_;
  std::map<int, std::set<std::string>> remote_hosts_;  // by node
};

Connections recorded_connections(const std::vector<kafka::evidence::Entry>& entries) {
  using namespace kafka::evidence;
  Connections connections;
  std::map<int, uint64_t> starts;  // The latest incarnation of each node.
  for (const Entry& entry : entries) {
    if (entry.type == Type::Connection) {
      const Connection opened{.listener = entry.text,
                              .host = entry.peer.substr(0, entry.peer.rfind(':')),
                              .opened_us = entry.time_us};
      connections.try_emplace(entry.connection, opened).first->second.closed_us = INT64_MAX;
    } else if (entry.type == Type::Disconnection && connections.contains(entry.connection)) {
      connections[entry.connection].closed_us = entry.time_us;
      connections[entry.connection].has_recorded_end = true;
    } else if (entry.type == Type::Request && entry.frame.size() == 1) {
      connections[entry.connection].first_byte = static_cast<uint8_t>(entry.frame[0]);
    }
    // A killed node records no disconnections, so its next start stands for them.
    const int node = kafka::evidence::node_of(entry.connection);
    const uint64_t start = entry.connection - entry.connection % node_connection(0, 1, 0);
    if (start > starts[node]) {
      for (auto old = connections.lower_bound(node_connection(node, 0, 0));
           old != connections.end() && old->first < start; ++old) {
        old->second.closed_us = std::min(old->second.closed_us, entry.time_us);
      }
      starts[node] = start;
    }
  }
  return connections;
}

// A node that has dropped out of the metadata, and has been silent since, has lost its connections.
void close_at_absent_nodes(const Model& model, Connections& connections) {
  std::map<int, int64_t> absent_us;  // by node
  for (const Fact& fact : model.requests) {
    absent_us[fact.node] = INT64_MAX;
    const auto metadata = response_in<kafka::MetadataResponse>(model.exchanges[fact.frame - 1]);
    for (auto& [node, time_us] : absent_us) {
      if (metadata && node != fact.node &&
          std::ranges::none_of(metadata->brokers,
                               [id = node](auto& one) { return one.node_id == id; })) {
        time_us = std::min(time_us, fact.arrived_us);
      }
    }
  }
  for (auto& [id, connection] : connections) {
    const auto absent = absent_us.find(kafka::evidence::node_of(id));
    connection.closed_us =
        std::min(connection.closed_us, absent != absent_us.end() ? absent->second : INT64_MAX);
  }
}

// The broker cannot identify a process that closes its connection without waiting for a response.
// Such a connection counts with one of the same client id that was open at about that time.
const Connection& identified_like(const Connection& own,
                                  const std::vector<const Connection*>& others) {
  constexpr int64_t near_us = 1'000'000;
  if (own.exchanges.size() > 1 || own.exchanges[0]->process.id != 0 || own.is_open()) {
    return own;
  }
  const auto found = std::find_if(others.rbegin(), others.rend(), [&](const Connection* other) {
    return other->host == own.host && other->opened_us <= own.opened_us &&
           other->closed_us > own.opened_us - near_us;
  });
  return found != others.rend() ? **found : own;
}

void identify_clients(const Model& model, Connections& all) {
  std::map<std::string, std::vector<Connection*>> by_id;
  for (const Exchange& exchange : model.exchanges) {
    Connection& connection = all[exchange.connection];
    if (connection.exchanges.empty()) {
      by_id[exchange.header.client_id.value_or("")].push_back(&connection);
    }
    connection.exchanges.push_back(&exchange);
  }
  // The library of each client is remembered, because some send ApiVersions only on their first
  // connection.
  std::map<std::string, Library> libraries;
  for (const auto& [id, connections] : by_id) {
    Origins origins;
    std::vector<const Connection*> identified;
    for (const Connection* connection : connections) {
      origins.add(*connection);
      if (connection->exchanges[0]->process.id != 0) {
        identified.push_back(connection);
      }
    }
    origins.find_relays();
    for (Connection* connection : connections) {
      connection->origin = origins.of(identified_like(*connection, identified));
      connection->client = fmt::format("{}/{}", connection->origin, id);
      Library& known = libraries[connection->client];
      const Library named = library_of(*connection);
      known = named != Library::Unknown ? named : known;
      connection->library = known;
    }
  }
}

}  // namespace

Connections connections_of(const Model& model, const std::vector<kafka::evidence::Entry>& entries) {
  Connections connections = recorded_connections(entries);
  identify_clients(model, connections);
  close_at_absent_nodes(model, connections);
  return connections;
}

}  // namespace kraftlab
