#include "broker/config/missing.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "broker/base/text.h"
#include "broker/config/config_table.h"
#include "broker/config/host_and_port.h"
#include "broker/config/listeners.h"
#include "broker/config/split_entries.h"

namespace kafka {

namespace {

constexpr std::string_view bitnami_prefix = "cfg.";  // KAFKA_CFG_PROCESS_ROLES

// A configuration that is made whole: what was given, and the lines that are to be written.
class Completion {
 public:
  explicit Completion(const ConfigMap& given) : values_(given) {}

  bool has(std::string_view name) const { return values_.contains(name); }
  std::string value(std::string_view name, std::string_view otherwise) const {
    const auto found = values_.find(name);
    return found == values_.end() ? std::string(otherwise) : found->second;
  }
  void write(std::string_view name, std::string value) {
    values_.insert_or_assign(std::string(name), std::move(value));
    std::erase(written_, name);
    written_.emplace_back(name);
  }
  void write_if_missing(std::string_view name, std::string_view value) {
    if (!has(name)) {
      write(name, std::string(value));
    }
  }
  void remove(const std::string& name) {
    values_.erase(name);
    removed_.push_back(name);
  }

  const ConfigMap& values() const { return values_; }
  const std::vector<std::string>& written() const { return written_; }
  const std::vector<std::string>& removed() const { return removed_; }

 private:
  ConfigMap values_;
  std::vector<std::string> written_;
  std::vector<std::string> removed_;
};

void rename_those_of_bitnami(const ConfigMap& given, Completion& whole) {
  for (const auto& [name, value] : given) {
    const std::string_view own = std::string_view(name).substr(
        name.starts_with(bitnami_prefix) ? bitnami_prefix.size() : name.size());
    if (own.empty()) {
      continue;
    }
    whole.remove(name);
    if (find_broker_config(own) != nullptr) {
      whole.write(own, value);
    }
  }
}

void replace_those_of_zookeeper(const ConfigMap& given, Completion& whole) {
  for (const auto& [name, value] : listeners_of_host_and_port(given)) {
    whole.write_if_missing(name, value);
  }
  for (const auto& [name, value] : given) {
    if (name.starts_with("zookeeper.") || is_host_or_port(name)) {
      whole.remove(name);
    }
  }
}

// A list that cannot be read gets its own message at the next start.
std::vector<QuorumVoter> voters_of(const Completion& whole) {
  return parse_voters(whole.value("controller.quorum.voters", ""))
      .value_or(std::vector<QuorumVoter>());
}

// The controllers that the configuration names.
size_t quorum_size(const Completion& whole) {
  return std::max(voters_of(whole).size(),
                  split_list(whole.value("controller.quorum.bootstrap.servers", "")).size());
}

std::string id_of(const Completion& whole) {
  return whole.value("node.id", whole.value("broker.id", ""));
}

bool has_role(const Completion& whole, std::string_view role) {
  return whole.value("process.roles", "").contains(role);
}

std::optional<QuorumVoter> own_voter(const Completion& whole) {
  for (const QuorumVoter& voter : voters_of(whole)) {
    if (std::to_string(voter.id) == id_of(whole)) {
      return voter;
    }
  }
  return std::nullopt;
}

// A node that names no quorum is its own. Among static voters, its id says whether it is one.
void add_identity(Completion& whole) {
  if (whole.value("broker.id", "0").starts_with('-')) {  // "choose one for me"
    whole.remove("broker.id");
  }
  const std::vector<QuorumVoter> voters = voters_of(whole);
  if (id_of(whole).empty()) {
    const bool is_voter = !whole.has("process.roles") || has_role(whole, "controller");
    const int64_t id = voters.empty() ? 1
                       : is_voter     ? voters.front().id
                                      : std::ranges::max(voters, {}, &QuorumVoter::id).id + 1L;
    whole.write("node.id", std::to_string(id));
  }
  whole.write_if_missing("process.roles",
                         voters.empty() || own_voter(whole) ? "broker,controller" : "broker");
  if (quorum_size(whole) == 0 && !has_role(whole, "controller")) {
    whole.write("process.roles", "broker,controller");
  }
}

// The port at which the quorum expects this node, if the configuration tells.
std::optional<std::string> port_in_quorum(const Completion& whole) {
  if (const auto voter = own_voter(whole)) {
    return std::to_string(voter->port);
  }
  const auto servers = split_list(whole.value("controller.quorum.bootstrap.servers", ""));
  return servers.empty() ? std::nullopt
                         : std::optional(servers.front().substr(servers.front().rfind(':') + 1));
}

// That of the listener, that of the quorum, or one that no other listener has.
std::string controller_port(const Completion& whole, const std::string& listeners,
                            const std::string& name) {
  if (const size_t found = listeners.find(name + "://"); found != std::string::npos) {
    const std::string listener = listeners.substr(found, listeners.find(',', found) - found);
    return listener.substr(listener.rfind(':') + 1);
  }
  int port = 9093;
  while (listeners.find(fmt::format(":{}", port)) != std::string::npos) {
    ++port;
  }
  return port_in_quorum(whole).value_or(std::to_string(port));
}

// That of the listener on the quorum's port, if there is one.
std::string controller_listener_name(const Completion& whole) {
  for (const std::string& listener : split_list(whole.value("listeners", ""))) {
    if (has_role(whole, "controller") &&
        listener.substr(listener.rfind(':') + 1) == port_in_quorum(whole)) {
      return listener.substr(0, listener.find(':'));
    }
  }
  return "CONTROLLER";
}

// A listener for controllers, and the quorum's address.
void add_controller(Completion& whole) {
  const std::string name = whole.value("controller.listener.names", "");
  const std::string listeners =
      whole.value("listeners", has_role(whole, "broker") ? "PLAINTEXT://:9092" : "");
  const std::string port = controller_port(whole, listeners, name);
  if (!whole.has("controller.quorum.voters") && !whole.has("controller.quorum.bootstrap.servers")) {
    whole.write("controller.quorum.voters", fmt::format("{}@localhost:{}", id_of(whole), port));
  }
  if (has_role(whole, "controller") && listeners.find(name + "://") == std::string::npos) {
    whole.write("listeners",
                fmt::format("{}{}{}://:{}", listeners, listeners.empty() ? "" : ",", name, port));
  }
}

// What precedes the first colon of each entry: the names in a list of listeners, or of protocols.
std::vector<std::string> names_in(std::string_view list) {
  std::vector<std::string> names = split_list(list);
  for (std::string& name : names) {
    name.erase(std::min(name.find(':'), name.size()));
  }
  return names;
}

// Each advertised listener is one that listens, and no client is told to connect to 0.0.0.0.
void match_listeners(Completion& whole) {
  const std::string controller = whole.value("controller.listener.names", "");
  const std::string listeners = whole.value("listeners", "PLAINTEXT://:9092");
  std::vector<std::string> advertised = split_list(whole.value("advertised.listeners", ""));
  if (!whole.has("listeners") && !advertised.empty() &&
      names_in(whole.value("advertised.listeners", "")) != names_in(listeners)) {
    for (std::string& one : advertised) {
      one = fmt::format("{}://:{}", one.substr(0, one.find(':')), one.substr(one.rfind(':') + 1));
    }
    whole.write("listeners", join_with(",", advertised));
  } else if (constexpr std::string_view any = "//0.0.0.0:";
             advertised.empty() && listeners.contains(any)) {
    for (std::string one : split_list(listeners)) {
      if (const size_t at = one.find(any); at != std::string::npos) {
        one.replace(at, any.size(), "//localhost:");
      }
      if (!one.starts_with(controller + "://")) {
        advertised.push_back(std::move(one));
      }
    }
    whole.write("advertised.listeners", join_with(",", advertised));
  }
}

// Each listener has a protocol, and brokers have a listener on which they reach each other.
void add_protocols(Completion& whole) {
  constexpr std::string_view map = "listener.security.protocol.map";
  const std::string controller = whole.value("controller.listener.names", "");
  std::vector<std::string> names = names_in(whole.value("listeners", "PLAINTEXT"));
  std::erase(names, controller);
  const auto known = names_in(*find_broker_config(map)->default_value);
  const auto is_protocol = [&](const std::string& name) {
    return std::ranges::count(known, name) > 0;
  };
  if (!names.empty() && std::ranges::count(names, "PLAINTEXT") == 0 &&
      !whole.has("security.inter.broker.protocol")) {
    whole.write_if_missing("inter.broker.listener.name", names.front());
  }
  if (!whole.has(map) && std::ranges::all_of(names, is_protocol)) {
    return;
  }
  names.push_back(controller);
  for (const std::string& name : names) {
    std::vector<std::string> entries = split_entries(whole.value(map, ""));
    if (std::ranges::count(names_in(whole.value(map, "")), name) == 0) {
      entries.push_back(fmt::format("{}:{}", name, is_protocol(name) ? name : "PLAINTEXT"));
      whole.write(map, join_with(",", entries));
    }
  }
}

// A topic with more replicas than there are brokers cannot be created, and without the internal
// topics no group can read and no transaction can begin. The only brokers that are known are the
// voters, if they have both roles. A value that somebody set for an existing quorum stays.
void fit_replication(Completion& whole, bool had_quorum) {
  const auto brokers = static_cast<int64_t>(
      has_role(whole, "controller") ? std::max<size_t>(quorum_size(whole), 1) : 1);
  for (const char* name :
       {"offsets.topic.replication.factor", "transaction.state.log.replication.factor",
        "transaction.state.log.min.isr", "share.coordinator.state.topic.replication.factor",
        "share.coordinator.state.topic.min.isr", "default.replication.factor",
        "min.insync.replicas"}) {
    const ConfigDef& def = *find_broker_config(name);
    const std::string value = whole.value(name, *def.default_value);
    if (has_role(whole, "broker") && !(had_quorum && whole.has(name)) && check_value(def, value) &&
        to_int(value) > brokers) {
      whole.write(name, std::to_string(brokers));
    }
  }
}

std::string written(const Completion& whole, const PropertyNames& names) {
  std::string text;
  for (const std::string& name : whole.written()) {
    const ConfigDef* def = find_broker_config(name);
    const bool is_secret = def != nullptr && def->is_sensitive();
    text += fmt::format("\n  {}", names.line(name, is_secret ? "..." : whole.value(name, "")));
  }
  return text;
}

}  // namespace

std::optional<std::string> complaint_about_missing(const ConfigMap& properties,
                                                   const PropertyNames& names) {
  std::vector<std::string> missing;
  for (const char* required : {"process.roles", "node.id", "controller.listener.names"}) {
    const bool has_older_name =
        required == std::string_view("node.id") && properties.contains("broker.id");
    if (!properties.contains(required) && !has_older_name) {
      missing.push_back(names.of(required));
    }
  }
  if (missing.empty()) {
    return std::nullopt;
  }
  const bool of_zookeeper =
      properties.contains("zookeeper.connect") || properties.contains("cfg.zookeeper.connect");
  Completion whole(properties);
  rename_those_of_bitnami(properties, whole);
  const ConfigMap renamed = whole.values();
  replace_those_of_zookeeper(renamed, whole);
  const bool had_quorum = quorum_size(whole) > 0;
  add_identity(whole);
  whole.write_if_missing("controller.listener.names", controller_listener_name(whole));
  if (has_role(whole, "broker")) {
    match_listeners(whole);
  }
  add_controller(whole);
  add_protocols(whole);
  fit_replication(whole, had_quorum);
  std::string text = fmt::format("Missing required configuration: {}.", join_with(", ", missing));
  if (of_zookeeper) {
    text +=
        " The configuration was written for ZooKeeper, which Kafka no longer has: the nodes keep "
        "the metadata themselves (KRaft).";
  }
  text += "\nWrite these lines:" + written(whole, names);
  if (!whole.removed().empty()) {
    std::vector<std::string> removed;
    for (const std::string& name : whole.removed()) {
      removed.push_back(names.of(name));
    }
    text +=
        fmt::format("\nRemove these, which have no effect any more: {}", join_with(", ", removed));
  }
  return text + fmt::format("\nOr start from {}, which is complete",
                            names.are_variables()
                                ? "compose/one-broker/docker-compose.yml (several brokers: "
                                  "compose/two-brokers/docker-compose.yml)"
                                : "config/server.properties");
}

}  // namespace kafka
