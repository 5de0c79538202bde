#include "broker/zookeeper/properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "broker/base/text.h"
#include "broker/config/host_and_port.h"
#include "broker/config/split_entries.h"
#include "broker/zookeeper/tree.h"

namespace kafka::zookeeper {
namespace {

constexpr std::string_view listener_name = "ZOOKEEPER";
constexpr size_t chroot_bytes_max = 255;

constexpr auto controller_keys = std::to_array<std::string_view>(
    {"auto.leader.rebalance.enable", "broker.session.timeout.ms", "default.replication.factor",
     "delete.topic.enable", "leader.imbalance.check.interval.seconds", "num.partitions",
     "unclean.leader.election.enable"});

// Returns a property's trimmed value, or an empty string if it is not set.
std::string value_in(const ConfigMap& properties, std::string_view name) {
  const auto found = properties.find(name);
  return found == properties.end() ? "" : std::string(trim(found->second));
}

Result<int32_t> number_in(const ConfigMap& properties, std::string_view name, int32_t otherwise,
                          ConfigRule rule) {
  const std::string text = value_in(properties, name);
  if (text.empty()) {
    return otherwise;
  }
  TRY(check_value({.name = name, .type = ConfigType::Int, .rule = rule}, text));
  return static_cast<int32_t>(to_int(text));
}

Result<> refuse_security(const ConfigMap& properties,
                         std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (const std::string value = value_in(properties, name); !value.empty() && value != "false") {
      return invalid_config(fmt::format(
          "{}={} is not supported: kraftlab's ZooKeeper interface has no TLS, SASL or ACLs. Remove "
          "the setting, or move to KRaft with ./lab modernize",
          name, value));
    }
  }
  return {};
}

// --- zookeeper.properties

Result<> refuse_ensemble(const ConfigMap& zookeeper) {
  std::vector<std::string> servers;
  for (const auto& [name, value] : zookeeper) {
    if (name.starts_with("server.")) {
      servers.push_back(name);
    }
  }
  if (servers.size() > 1) {
    return invalid_config(fmt::format(
        "A ZooKeeper ensemble ({}) is not supported: kraftlab runs one ZooKeeper server. Keep one "
        "server and remove its list of servers. For a quorum of several nodes, move to KRaft with "
        "./lab modernize",
        join_with(", ", servers)));
  }
  return {};
}

Result<SessionTimeouts> session_timeouts(const ConfigMap& zookeeper) {
  constexpr int32_t ticks_min = 2;
  constexpr int32_t ticks_max = 20;
  const int32_t tick_ms =
      TRY(number_in(zookeeper, "tickTime", 3000, between(1, INT32_MAX / ticks_max)));
  const int32_t min_ms = TRY(number_in(zookeeper, "minSessionTimeout", -1, at_least(-1)));
  const int32_t max_ms = TRY(number_in(zookeeper, "maxSessionTimeout", -1, at_least(-1)));
  const SessionTimeouts timeouts{min_ms > 0 ? min_ms : ticks_min * tick_ms,
                                 max_ms > 0 ? max_ms : ticks_max * tick_ms};
  if (timeouts.min_ms > timeouts.max_ms) {
    return invalid_config(fmt::format("minSessionTimeout={} must be at most maxSessionTimeout={}",
                                      timeouts.min_ms, timeouts.max_ms));
  }
  return timeouts;
}

// --- server.properties

// Returns the listeners in the property `list`, without the controller listeners.
std::vector<std::string> broker_listeners(const ConfigMap& broker, std::string_view list) {
  std::vector<std::string> listeners = split_list(value_in(broker, list));
  for (const std::string& name : split_list(value_in(broker, "controller.listener.names"))) {
    std::erase_if(listeners, [&](const std::string& one) { return one.starts_with(name + "://"); });
  }
  return listeners;
}

// Old tutorials assume the defaults of their time: broker 0, /tmp/kafka-logs, and an advertised
// port that follows `listeners`. These replace the distribution's values, unless the user changed
// those.
void use_old_defaults(ConfigMap& broker) {
  const std::string node_id = value_in(broker, "node.id");
  broker.try_emplace("broker.id", node_id == "1" ? "0" : node_id);
  if (value_in(broker, "log.dirs") == "/tmp/kraft-combined-logs") {
    broker["log.dirs"] = "/tmp/kafka-logs";
  }
  const std::string listeners = value_in(broker, "listeners");
  if (value_in(broker, "advertised.listeners") == "PLAINTEXT://localhost:9092" &&
      listeners.starts_with("PLAINTEXT://") && !listeners.contains(',')) {
    broker["advertised.listeners"] =
        "PLAINTEXT://localhost" + listeners.substr(listeners.rfind(':'));
  }
}

void remove_controller_role(ConfigMap& broker) {
  for (const char* list : {"listeners", "advertised.listeners"}) {
    if (broker.contains(list)) {
      broker[list] = join_with(",", broker_listeners(broker, list));
    }
  }
  use_old_defaults(broker);
}

Result<> read_id(const ConfigMap& broker, BrokerProperties& read) {
  const std::string_view key = broker.contains("broker.id") ? "broker.id" : "node.id";
  const int32_t id = TRY(number_in(broker, key, -1, at_least(-1)));
  if (id == controller_id) {
    return invalid_config(
        fmt::format("{}={} is the id of the controller. Choose another one", key, id));
  }
  read.id = id < 0 ? std::nullopt : std::optional(id);
  const int32_t reserved =
      TRY(number_in(broker, "reserved.broker.max.id", 1000, between(0, INT32_MAX / 2)));
  const std::string generates = value_in(broker, "broker.id.generation.enable");
  if (generates.empty() || to_bool(generates)) {
    read.generated_ids_after = reserved;
  }
  return {};
}

bool is_replaced(std::string_view name) {
  return (name.starts_with("zookeeper.") && name != "zookeeper.connect") ||
         name.starts_with("controller.quorum.") || is_host_or_port(name) || name == "broker.id" ||
         name == "reserved.broker.max.id" || name == "broker.id.generation.enable";
}

}  // namespace

Result<ServerProperties> read_server_properties(const ConfigMap& zookeeper) {
  TRY(refuse_ensemble(zookeeper));
  TRY(refuse_security(
      zookeeper, {"secureClientPort", "requireClientAuthScheme", "sessionRequireClientSASLAuth"}));
  const std::string data_dir = value_in(zookeeper, "dataDir");
  if (data_dir.empty() || data_dir.contains(',')) {
    return invalid_config(
        "dataDir must name one directory. Start from config/zookeeper.properties, which has "
        "dataDir=/tmp/zookeeper");
  }
  const int32_t port = TRY(number_in(zookeeper, "clientPort", default_port, between(1, 65535)));
  const auto timeouts = TRY(session_timeouts(zookeeper));
  const std::string bound = to_string(HostPort{value_in(zookeeper, "clientPortAddress"), port});
  return ServerProperties{
      {{"process.roles", "controller"},
       {"node.id", std::to_string(controller_id)},
       {"controller.quorum.voters", fmt::format("{}@localhost:{}", controller_id, port)},
       {"controller.listener.names", std::string(listener_name)},
       {"listeners", fmt::format("{}://{}", listener_name, bound)},
       {"log.dirs", data_dir}},
      timeouts};
}

Use use_of_zookeeper(const ConfigMap& broker) {
  if (value_in(broker, "zookeeper.connect").empty()) {
    return Use::None;
  }
  const std::string roles = value_in(broker, "process.roles");
  if (roles.empty()) {
    return Use::Required;
  }
  return roles.contains("broker") && roles.contains("controller") ? Use::Optional : Use::None;
}

bool has_default_address(const ConfigMap& broker) {
  return value_in(broker, "zookeeper.connect") == fmt::format("localhost:{}", default_port);
}

Result<BrokerProperties> read_broker_properties(const ConfigMap& broker) {
  if (const std::string authorizer = value_in(broker, "authorizer.class.name");
      !authorizer.empty()) {
    return invalid_config(fmt::format(
        "authorizer.class.name={} is not supported together with zookeeper.connect: any client of "
        "ZooKeeper's port could change topics without an ACL. Remove the setting, or move to "
        "KRaft: "
        "./lab modernize FILE",
        authorizer));
  }
  TRY(refuse_security(broker, {"zookeeper.set.acl", "zookeeper.ssl.client.enable"}));
  BrokerProperties read{.properties = broker};
  ConfigMap& properties = read.properties;
  if (use_of_zookeeper(broker) == Use::Optional) {
    remove_controller_role(properties);
  }
  TRY(read_id(properties, read));
  const int32_t session_ms =
      TRY(number_in(broker, "zookeeper.session.timeout.ms", 18'000, at_least(1)));
  const int32_t connection_ms =
      TRY(number_in(broker, "zookeeper.connection.timeout.ms", session_ms, at_least(1)));
  read.connection_timeout_ms = connection_ms;
  properties.merge(listeners_of_host_and_port(properties));
  std::erase_if(properties, [](const auto& entry) { return is_replaced(entry.first); });
  properties["process.roles"] = "broker";
  properties["controller.listener.names"] = listener_name;
  if (const auto map = properties.find("listener.security.protocol.map"); map != properties.end()) {
    std::vector<std::string> entries = split_entries(map->second);
    entries.push_back(fmt::format("{}:PLAINTEXT", listener_name));
    map->second = join_with(",", entries);
  }
  return read;
}

ConfigMap BrokerProperties::joined(int32_t broker_id, const HostPort& controller) const {
  ConfigMap whole = properties;
  whole["node.id"] = std::to_string(broker_id);
  whole["controller.quorum.voters"] = fmt::format("{}@{}", controller_id, to_string(controller));
  return whole;
}

bool has_joined(const BrokerConfig& config) {
  return config.is_broker && config.is_set("zookeeper.connect") &&
         config.is_controller_listener(listener_name);
}

ConfigMap controller_settings_in(const ConfigMap& broker) {
  ConfigMap settings = broker;
  std::erase_if(settings, [](const auto& entry) {
    return std::ranges::count(controller_keys, entry.first) == 0;
  });
  return settings;
}

Result<> check_chroot(const std::string& chroot, const std::optional<std::string>& of_cluster) {
  if (!chroot.empty() &&
      (!is_valid_path(chroot) || chroot == "/" || chroot.size() > chroot_bytes_max ||
       (chroot + '/').starts_with("/zookeeper/"))) {
    return invalid_config(fmt::format(
        "zookeeper.connect cannot end with {}. Write a short path, as in localhost:2181/kafka",
        shortened(chroot, chroot_bytes_max)));
  }
  if (of_cluster && chroot != *of_cluster) {
    return invalid_config(fmt::format(
        "zookeeper.connect names the path {}, but the cluster of this ZooKeeper is at {}. "
        "kraftlab's ZooKeeper holds one cluster: use the same path, or start a ZooKeeper for each "
        "cluster",
        chroot.empty() ? "/" : chroot, of_cluster->empty() ? "/" : *of_cluster));
  }
  return {};
}

}  // namespace kafka::zookeeper
