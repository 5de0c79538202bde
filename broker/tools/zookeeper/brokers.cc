#include "broker/tools/zookeeper/brokers.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "broker/client/admin/admin_client.h"
#include "broker/client/common/text.h"

namespace kafka {

namespace {

constexpr size_t brokers_probed_max = 8;

struct AdvertisedListener {
  std::string name;
  std::string protocol;
  std::vector<std::string> addresses;  // One address for each broker.
};

// Returns the string at a JSON pointer, or an empty string if the znode has none there.
std::string text_in(const nlohmann::json& znode, const std::string& pointer) {
  const nlohmann::json::json_pointer at(pointer);
  return znode.contains(at) && znode.at(at).is_string() ? znode.at(at).get<std::string>() : "";
}

// Returns JSON null for a missing znode, because a broker may leave after it was listed.
Result<nlohmann::json> read_json_znode(zookeeper::Client& client, const std::string& path) {
  const auto znode = client.get_data(path);
  if (!znode && !zookeeper::is_no_node(znode.error())) {
    return std::unexpected(znode.error());
  }
  return nlohmann::json::parse(znode ? znode->data : "null", nullptr, false);
}

void add_endpoints(const nlohmann::json& broker, std::vector<AdvertisedListener>& listeners) {
  for (size_t i = 0;; ++i) {
    const std::string endpoint = text_in(broker, fmt::format("/endpoints/{}", i));
    const size_t scheme_end = endpoint.find("://");
    if (scheme_end == std::string::npos) {
      return;
    }
    const std::string name = endpoint.substr(0, scheme_end);
    auto listener = std::ranges::find(listeners, name, &AdvertisedListener::name);
    if (listener == listeners.end()) {
      const std::string protocol = name.contains('~')  // A JSON pointer uses ~ for escapes.
                                       ? ""
                                       : text_in(broker, "/listener_security_protocol_map/" + name);
      listener = listeners.insert(listener, {name, protocol.empty() ? name : protocol, {}});
    }
    listener->addresses.push_back(endpoint.substr(scheme_end + 3));
  }
}

Result<std::vector<AdvertisedListener>> advertised_listeners(zookeeper::Client& client) {
  auto ids = client.get_children("/brokers/ids");
  if (!ids && !zookeeper::is_no_node(ids.error())) {
    return std::unexpected(ids.error());
  }
  std::vector<std::string> probed = ids.value_or(std::vector<std::string>{});
  std::ranges::sort(probed);
  probed.resize(std::min(probed.size(), brokers_probed_max));
  std::vector<AdvertisedListener> listeners;
  for (const std::string& id : probed) {
    const nlohmann::json broker = TRY(read_json_znode(client, "/brokers/ids/" + id));
    add_endpoints(broker, listeners);
  }
  if (listeners.empty()) {
    return fail(ErrorCode::BrokerNotAvailable,
                "no broker is registered under /brokers/ids. Start one, and give the same path "
                "after the port as in its zookeeper.connect");
  }
  return listeners;
}

// Creates a client with only the security properties, so that warnings about the others appear only
// once, when the tool itself runs.
Result<AdminClient> probing_client(const std::string& servers, ClientProperties properties) {
  std::erase_if(properties, [](const auto& property) {
    const std::string& name = property.first;
    return name != "security.protocol" && !name.starts_with("ssl.") && !name.starts_with("sasl.");
  });
  for (const char* name : {"request.timeout.ms", "socket.connection.setup.timeout.ms"}) {
    properties[name] = std::to_string(lookup_timeout_ms);
  }
  auto client = AdminClient::make(servers, properties);
  if (!client) {
    return fail(ErrorCode::InvalidConfig, client.error().message);
  }
  client->leave_retries_to_caller();
  return std::move(*client);
}

// Checks that the address reaches this cluster. An advertised localhost:9092 may lead to a broker
// of another cluster, which no tool may change.
Result<> probe_broker(const std::string& address, const ClientProperties& properties,
                      const std::string& cluster_id) {
  auto client = TRY(probing_client(address, properties));
  const auto id = client.cluster_id();
  if (!id) {
    return fail(ErrorCode::BrokerNotAvailable, id.error().message);
  }
  if (!cluster_id.empty() && *id != cluster_id) {
    return fail(ErrorCode::InconsistentClusterId, address + ": a broker of another cluster");
  }
  return {};
}

}  // namespace

Result<std::string> find_brokers(zookeeper::Client& client, const ClientProperties& properties) {
  const auto listeners = TRY(advertised_listeners(client));
  const nlohmann::json cluster = TRY(read_json_znode(client, "/cluster/id"));
  const std::string protocol = lower_case(text_of(properties, "security.protocol", "PLAINTEXT"));
  std::vector<std::string> best;
  std::vector<std::string> failures;
  for (const AdvertisedListener& listener : listeners) {
    if (lower_case(listener.protocol) != protocol) {
      failures.push_back(
          fmt::format("listener {} needs a properties file with security.protocol={}",
                      listener.name, listener.protocol));
      continue;
    }
    if (best.size() >= listener.addresses.size()) {
      continue;
    }
    std::vector<std::string> answering;
    for (const std::string& address : listener.addresses) {
      if (const auto probed = probe_broker(address, properties, text_in(cluster, "/id"))) {
        answering.push_back(address);
      } else {
        failures.push_back(probed.error().message);
      }
    }
    if (answering.size() > best.size()) {
      best = std::move(answering);
    }
  }
  if (best.empty()) {
    return fail(ErrorCode::BrokerNotAvailable,
                fmt::format("no registered broker can be reached ({}). Check advertised.listeners",
                            join_with("; ", failures)));
  }
  return join_with(",", best);
}

Result<size_t> count_brokers(const std::string& servers, const ClientProperties& properties) {
  auto client = TRY(probing_client(servers, properties));
  const auto nodes = client.nodes();
  if (!nodes) {
    return fail(ErrorCode::BrokerNotAvailable, nodes.error().message);
  }
  return static_cast<size_t>(std::ranges::count(*nodes, false, &ClusterNode::is_fenced));
}

}  // namespace kafka
