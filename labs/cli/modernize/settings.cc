#include "labs/cli/modernize/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "broker/base/text.h"
#include "broker/config/config_table.h"
#include "broker/config/legacy.h"

namespace kraftlab {
namespace {

// What has a new name and the same meaning.
constexpr std::array renamed = {
    std::pair("broker.id", "node.id"),
    std::pair("delegation.token.master.key", "delegation.token.secret.key"),
    std::pair("controller.quorum.bootstrap.controllers", "controller.quorum.bootstrap.servers"),
    std::pair("log.message.timestamp.difference.max.ms", "log.message.timestamp.before.max.ms"),
};

constexpr std::array old_authorizers = {"kafka.security.auth.SimpleAclAuthorizer",
                                        "kafka.security.authorizer.AclAuthorizer"};

constexpr std::array security_protocols = {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};

// What listener.security.protocol.map says; "": nothing.
std::string mapped_protocol(const std::vector<Setting>& settings, const Seat& seat,
                            const std::string& listener) {
  const std::string map = value_in(settings, "listener.security.protocol.map");
  for (const std::string& each : split_at(interpolated(map, seat.known), ",")) {
    const std::vector<std::string> pair = split_at(each, ":");
    if (pair.size() == 2 && pair[0] == listener) {
      return pair[1];
    }
  }
  return "";
}

std::string protocol_of(const std::vector<Setting>& settings, const Seat& seat,
                        const std::string& listener) {
  const std::string mapped = mapped_protocol(settings, seat, listener);
  const bool is_protocol = std::ranges::count(security_protocols, listener) > 0;
  return !mapped.empty() ? mapped : (is_protocol ? listener : "PLAINTEXT");
}

class Translator {
 public:
  Translator(std::vector<Setting> given, const Seat& seat) : all_(std::move(given)), seat_(seat) {}

  std::vector<Setting> translate() {
    rename();
    move_data();
    name_node();
    replace_hosts_and_ports();
    add_listeners();
    join_quorum();
    keep_what_one_broker_can();
    judge_the_rest();
    mark_security();
    return std::move(all_);
  }

 private:
  // The last one counts.
  Setting* find(std::string_view name) {
    for (Setting& each : all_ | std::views::reverse) {
      if (each.name == name && !each.left_out) {
        return &each;
      }
    }
    return nullptr;
  }
  std::string value(std::string_view name, std::string_view otherwise = "") {
    const Setting* found = find(name);
    return found == nullptr ? std::string(otherwise) : found->value;
  }
  void set(std::string_view name, std::string value, std::string_view why) {
    if (Setting* found = find(name); found == nullptr) {
      all_.push_back({std::string(name), std::move(value), std::string(why)});
    } else if (found->value != value) {
      found->value = std::move(value);
      found->why = why;
    }
  }
  void set_if_missing(std::string_view name, std::string value, std::string_view why) {
    if (find(name) == nullptr) {
      set(name, std::move(value), why);
    }
  }
  // The items that a list has stay as they are written.
  void append(std::string_view name, const std::string& item, std::string_view why) {
    std::string list = value(name);
    list.erase(list.find_last_not_of(", \t\r\n") + 1);
    const Setting* found = find(name);
    const std::string before = found == nullptr ? "" : found->why;
    set(name, list.empty() ? item : list + "," + item,
        before.empty() || before.contains(why) ? (before.empty() ? std::string(why) : before)
                                               : fmt::format("{}; {}", before, why));
  }
  void leave_out(std::string_view name, std::string_view why) {
    while (Setting* found = find(name)) {
      found->left_out = true;
      found->why = why;
    }
  }
  void mark(std::string_view name, std::string_view what) {
    if (Setting* found = find(name); found != nullptr) {
      found->why += fmt::format("{}NOT TRANSLATED: {}", found->why.empty() ? "" : "\n", what);
    }
  }
  std::vector<Listener> listeners(std::string_view name) {
    return listeners_in(value(name), seat_.known).value_or(std::vector<Listener>{});
  }
  std::string host() const { return seat_.hosts.empty() ? "localhost" : seat_.hosts.front(); }

  void rename() {
    if (const std::string limit = value("log.message.timestamp.difference.max.ms"); !limit.empty()) {
      set_if_missing("log.message.timestamp.after.max.ms", limit,
                     "log.message.timestamp.difference.max.ms limited both directions");
    }
    for (const auto& [old_name, new_name] : renamed) {
      const std::string why = fmt::format("{} is called {} now", old_name, new_name);
      if (Setting* found = find(old_name); found != nullptr && find(new_name) == nullptr) {
        found->name = new_name;
        found->why = why;
      }
      leave_out(old_name, why);
    }
    if (std::ranges::count(old_authorizers, kafka::trim(value("authorizer.class.name"))) > 0) {
      set("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "StandardAuthorizer replaced the authorizers that kept their ACLs in ZooKeeper");
    }
  }

  void move_data() {
    const char* name =
        find("log.dirs") == nullptr && find("log.dir") != nullptr ? "log.dir" : "log.dirs";
    std::vector<std::string> folders = split_at(value(name), ",");
    if (folders.empty() && seat_.data.empty()) {
      folders = {"/tmp/kafka-logs"};  // the default
      if (!seat_.hosts.empty()) {     // a new container has an empty /tmp
        return;
      }
    }
    folders.resize(std::max<size_t>(folders.size(), 1));
    for (size_t i = 0; i < folders.size(); ++i) {
      folders[i].erase(folders[i].find_last_not_of("/\\") + 1);
      const std::string number = folders.size() > 1 ? fmt::format("/{}", i + 1) : "";
      folders[i] = seat_.data.empty() ? folders[i] + "-kraft" : seat_.data + number;
    }
    set(name, kafka::join_with(",", folders),
        "a new folder: Kafka 4 cannot read the data of a ZooKeeper cluster");
  }

  void name_node() {
    const std::string id = value("node.id", "0");
    if (kafka::trim(id).empty() || id.starts_with('-')) {  // "choose one for me"
      set("node.id", seat_.id, "Kafka 4 does not choose the number for you");
    }
    set_if_missing("node.id", seat_.id, "each node needs a number");
    set("process.roles", seat_.is_controller ? "broker,controller" : "broker",
        seat_.is_controller ? "controllers replaced ZooKeeper; this node is also a controller"
                            : "controllers replaced ZooKeeper; other nodes are the controllers");
  }

  // The lists of listeners replaced advertised.host.name, host.name and their ports.
  void replace_hosts_and_ports() {
    const std::string port(kafka::trim(value("port", "9092")));
    const std::string bound(kafka::trim(value("host.name")));
    if (value("listeners").empty()) {
      std::vector<std::string> made;
      for (const Listener& each : listeners("advertised.listeners")) {
        made.push_back(fmt::format("{}://{}:{}", each.name, bound, each.port));
      }
      // Only in a container do the advertised ports say where a broker listens.
      if (made.empty() || (made.size() == 1 && made[0].starts_with("PLAINTEXT://") &&
                           (seat_.hosts.empty() || find("port") != nullptr))) {
        made = {fmt::format("PLAINTEXT://{}:{}", bound, port)};
      }
      set("listeners", kafka::join_with(",", made), "where the broker listens");
    }
    const bool has_old =
        find("advertised.host.name") != nullptr || find("advertised.port") != nullptr;
    if (value("advertised.listeners").empty() && (has_old || !seat_.hosts.empty())) {
      std::vector<std::string> made;
      for (const Listener& each : listeners("listeners")) {
        const std::string own = each.host.empty() || each.host == "0.0.0.0" ? host() : each.host;
        made.push_back(fmt::format(
            "{}://{}:{}", each.name, kafka::trim(value("advertised.host.name", own)),
            kafka::trim(made.empty() ? value("advertised.port", each.port) : each.port)));
      }
      set("advertised.listeners", kafka::join_with(",", made),
          has_old ? "replaces advertised.host.name and advertised.port"
                  : "clients connect to this address");
    }
    for (const char* old : {"advertised.host.name", "advertised.port"}) {
      leave_out(old, "advertised.listeners replaced it");
    }
    for (const char* old : {"host.name", "port"}) {
      leave_out(old, "listeners replaced it");
    }
  }

  std::string unused_name(std::string name) {
    while ((value("listeners") + value("advertised.listeners")).contains(name + "://")) {
      name += "_KRAFT";
    }
    return name;
  }

  void add_listeners() {
    const std::vector<Listener> old = listeners("listeners");
    if (!old.empty() && std::ranges::count(old, "PLAINTEXT", &Listener::name) == 0 &&
        find("security.inter.broker.protocol") == nullptr) {
      set_if_missing("inter.broker.listener.name", old.front().name,
                     "which listener the brokers use among themselves");
    }
    const bool is_plain = std::ranges::any_of(old, [&](const Listener& each) {
      return protocol_of(all_, seat_, each.name) == "PLAINTEXT";
    });
    // A broker that admits nobody without TLS or SASL gets no open listener for clients.
    if (!seat_.inner_port.empty() && is_plain && inner_address(all_, seat_).empty()) {
      const std::string name = unused_name("DOCKER");
      constexpr std::string_view why = "containers that asked ZooKeeper need a listener";
      append("listeners", fmt::format("{}://:{}", name, seat_.inner_port), why);
      append("advertised.listeners", fmt::format("{}://{}:{}", name, host(), seat_.inner_port),
             why);
    }
    const std::string name = unused_name("CONTROLLER");
    std::vector<Listener> all = listeners("listeners");
    all.push_back({.name = name, .host = {}, .port = {}});
    if (seat_.is_controller) {
      append("listeners",
             fmt::format("{}://{}:{}", name, host() == "localhost" ? host() : "",
                         seat_.controller_port),
             "the controller needs its own listener");
    }
    for (const Listener& each : all) {
      if (mapped_protocol(all_, seat_, each.name).empty()) {
        append("listener.security.protocol.map",
               fmt::format("{}:{}", each.name, protocol_of(all_, seat_, each.name)),
               "each listener needs a protocol, also the controller's");
      }
    }
    set("controller.listener.names", name, "which listener the controller uses");
  }

  void join_quorum() {
    if (!seat_.voters.empty()) {
      set("controller.quorum.voters", seat_.voters, "the controllers, as node.id@host:port");
      return;
    }
    set("controller.quorum.bootstrap.servers", fmt::format("{}:{}", host(), seat_.controller_port),
        "where the controller is. Before the first start, run: kafka-storage.sh format "
        "--standalone");
    const auto is_many = [&](const char* name) {
      return std::strtol(value(name).c_str(), nullptr, 10) > 1;
    };
    if (value("zookeeper.connect").contains(',') || is_many("offsets.topic.replication.factor") ||
        is_many("default.replication.factor")) {
      mark("controller.quorum.bootstrap.servers",
           "this file makes a cluster of one node. For several, list the same controllers in "
           "each node's controller.quorum.voters instead");
    }
  }

  void mark_security() {
    if (value("sasl.enabled.mechanisms").contains("SCRAM")) {
      mark("sasl.enabled.mechanisms",
           "ZooKeeper held the SCRAM users; add them with kafka-storage.sh format --add-scram");
    }
    if (!value("authorizer.class.name").empty()) {
      mark("authorizer.class.name", "ZooKeeper held the ACLs; add them again with kafka-acls.sh");
      if (value("allow.everyone.if.no.acl.found") != "true" &&
          !value("super.users").contains("User:ANONYMOUS")) {
        mark("authorizer.class.name",
             "Apache Kafka starts only if super.users has the nodes. Give the controller's "
             "listener TLS or SASL, or they are User:ANONYMOUS, like every client without a login");
      }
    }
    const bool is_secured = std::ranges::any_of(listeners("listeners"), [&](const Listener& each) {
      return protocol_of(all_, seat_, each.name) != "PLAINTEXT";
    });
    if (is_secured) {
      mark("controller.listener.names",
           seat_.hosts.empty()
               ? "this listener has no TLS or SASL"
               : "this listener has no TLS or SASL. Also check the others: apache/kafka has its "
                 "own variables for keystores and JAAS files");
    }
  }

  // The internal topics default to three replicas.
  void keep_what_one_broker_can() {
    const size_t most = std::min<size_t>(seat_.brokers, 3);
    for (const char* name :
         {"offsets.topic.replication.factor", "transaction.state.log.replication.factor",
          "transaction.state.log.min.isr"}) {
      const bool is_isr = std::string_view(name).ends_with("isr");
      const size_t usual = is_isr ? 2 : 3;
      const Setting* found = find(name);
      const size_t now = found == nullptr ? usual : std::strtoul(found->value.c_str(), nullptr, 10);
      if (now > most) {
        set(name, std::to_string(most),
            most == 1 ? "the cluster has only 1 broker" : "the cluster has only 2 brokers");
      }
    }
  }

  void judge_the_rest() {
    for (Setting& setting : all_) {
      if (!setting.left_out) {
        judge(setting);
      }
    }
  }

  static void judge(Setting& setting) {
    const auto refuse = [&](std::string_view why) {
      setting.left_out = true;
      setting.why = why;
    };
    const kafka::ConfigDef* known = kafka::find_broker_config(setting.name);
    if (setting.name.starts_with("confluent.") || setting.value.contains("io.confluent.")) {
      refuse(setting.name.contains("metric") || setting.name.starts_with("confluent.")
                 ? "only Confluent Server has it"
                 : "NOT TRANSLATED: only Confluent Server has this class");
    } else if (setting.name.starts_with("zookeeper.")) {
      refuse("Kafka 4 runs without ZooKeeper; the controller settings replaced it");
    } else if (known == nullptr) {  // a plugin may read it, unless Kafka once had it
      constexpr std::string_view removed = "has no effect any more: ";
      std::string note = kafka::note_on_key(setting.name).value_or("");
      note.erase(note.find_last_not_of('.') + 1);
      if (const size_t reason = note.find(removed); reason != std::string::npos) {
        refuse(note.substr(reason + removed.size()));
      }
    } else if (!setting.value.contains('$')) {
      if (const auto good = kafka::check_value(*known, setting.value); !good) {
        refuse("NOT TRANSLATED: Kafka 4 rejects this value: " + good.error().message);
      }
    }
  }

  std::vector<Setting> all_;
  const Seat& seat_;
};

}  // namespace

std::vector<Setting> todays_settings(std::vector<Setting> given, const Seat& seat) {
  return Translator(std::move(given), seat).translate();
}

std::string value_in(const std::vector<Setting>& settings, std::string_view name) {
  std::string value;
  for (const Setting& each : settings) {
    value = each.name == name && !each.left_out ? each.value : value;
  }
  return value;
}

std::optional<std::vector<Listener>> listeners_in(std::string_view value, const Variables& known) {
  std::vector<Listener> listeners;
  for (const std::string& written : split_at(value, ",")) {
    const bool is_whole = split_at(written, "://").size() == 2;
    for (const std::string& part :
         split_at(is_whole ? written : interpolated(written, known), ",")) {
      const std::vector<std::string> halves = split_at(part, "://");
      std::vector<std::string> address = split_at(halves.size() == 2 ? halves[1] : "", ":");
      address = address.size() == 1 ? split_at(interpolated(address[0], known), ":") : address;
      if (address.size() < 2) {
        return std::nullopt;
      }
      const std::string port = address.back();
      address.pop_back();  // the rest may be an IPv6 address
      listeners.push_back({halves[0], kafka::join_with(":", address), port});
    }
  }
  return listeners;
}

std::string inner_address(const std::vector<Setting>& settings, const Seat& seat) {
  const auto advertised = listeners_in(value_in(settings, "advertised.listeners"), seat.known);
  for (const Listener& each : advertised.value_or(std::vector<Listener>{})) {
    if (std::ranges::count(seat.hosts, interpolated(each.host, seat.known)) > 0 &&
        protocol_of(settings, seat, each.name) == "PLAINTEXT") {
      return each.host + ":" + each.port;
    }
  }
  return "";
}

}  // namespace kraftlab
