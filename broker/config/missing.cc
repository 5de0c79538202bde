#include "broker/config/missing.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "broker/base/text.h"
#include "broker/config/config_table.h"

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
  const std::string port = whole.value("advertised.port", whole.value("port", "9092"));
  if (whole.has("advertised.host.name")) {
    whole.write_if_missing(
        "advertised.listeners",
        fmt::format("PLAINTEXT://{}:{}", whole.value("advertised.host.name", ""), port));
  }
  if (whole.has("port")) {
    whole.write_if_missing(
        "listeners",
        fmt::format("PLAINTEXT://{}:{}", whole.value("host.name", ""), whole.value("port", "")));
  }
  for (const auto& [name, value] : given) {
    if (name.starts_with("zookeeper.") || name == "advertised.host.name" ||
        name == "advertised.port" || name == "host.name" || name == "port") {
      whole.remove(name);
    }
  }
}

void add_identity(Completion& whole) {
  whole.write_if_missing("process.roles", "broker,controller");
  if (whole.value("broker.id", "0").starts_with('-')) {  // "choose one for me"
    whole.remove("broker.id");
  }
  if (!whole.has("broker.id")) {
    whole.write_if_missing("node.id", "1");
  }
}

// That of the listener, or one that no other listener has.
std::string controller_port(const std::string& listeners, const std::string& name) {
  if (const size_t found = listeners.find(name + "://"); found != std::string::npos) {
    const std::string listener = listeners.substr(found, listeners.find(',', found) - found);
    return listener.substr(listener.rfind(':') + 1);
  }
  int port = 9093;
  while (listeners.find(fmt::format(":{}", port)) != std::string::npos) {
    ++port;
  }
  return std::to_string(port);
}

// A node that is its own quorum: a listener for controllers, its protocol, its address.
void add_controller(Completion& whole) {
  const bool is_controller =
      whole.value("process.roles", "").find("controller") != std::string::npos;
  whole.write_if_missing("controller.listener.names", "CONTROLLER");
  const std::string name = whole.value("controller.listener.names", "");
  const std::string listeners = whole.value("listeners", "PLAINTEXT://:9092");
  const std::string port = controller_port(listeners, name);
  if (!whole.has("controller.quorum.voters") && !whole.has("controller.quorum.bootstrap.servers")) {
    whole.write("controller.quorum.voters",
                fmt::format("{}@localhost:{}",
                            whole.value("node.id", whole.value("broker.id", "1")), port));
  }
  if (is_controller && listeners.find(name + "://") == std::string::npos) {
    whole.write("listeners", fmt::format("{},{}://:{}", listeners, name, port));
  }
  const std::string protocols = whole.value("listener.security.protocol.map", "");
  if (!protocols.empty() && protocols.find(name + ":") == std::string::npos) {
    whole.write("listener.security.protocol.map", fmt::format("{},{}:PLAINTEXT", protocols, name));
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
  add_identity(whole);
  add_controller(whole);
  if (of_zookeeper) {  // one node can hold one copy, and without these topics no group can commit
    whole.write_if_missing("offsets.topic.replication.factor", "1");
  }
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
