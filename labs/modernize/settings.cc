#include "labs/modernize/settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <utility>

#include "broker/config/config_table.h"
#include "broker/config/legacy.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr std::string_view controller = "CONTROLLER";

// What has a new name and the same meaning.
constexpr std::array renamed = {
    std::pair("broker.id", "node.id"),
    std::pair("delegation.token.master.key", "delegation.token.secret.key"),
    std::pair("controller.quorum.bootstrap.controllers", "controller.quorum.bootstrap.servers"),
    std::pair("log.message.timestamp.difference.max.ms", "log.message.timestamp.before.max.ms"),
};

constexpr std::array old_authorizers = {"kafka.security.auth.SimpleAclAuthorizer",
                                        "kafka.security.authorizer.AclAuthorizer"};

std::vector<std::string> parts_of(const std::string& list) {
  std::vector<std::string> parts;
  std::istringstream text(list);
  for (std::string part; std::getline(text, part, ',');) {
    const size_t begin = part.find_first_not_of(" \t\n");
    if (begin != std::string::npos) {
      parts.push_back(part.substr(begin, part.find_last_not_of(" \t\n") + 1 - begin));
    }
  }
  return parts;
}

std::string name_of(const std::string& listener) {
  return listener.substr(0, listener.find("://"));
}
std::string port_of(const std::string& listener) {  // it may be a variable: ${PORT:-9092}
  const size_t variable = listener.ends_with('}') ? listener.rfind(":${") : std::string::npos;
  return listener.substr((variable == std::string::npos ? listener.rfind(':') : variable) + 1);
}

class Translator {
 public:
  Translator(std::vector<Setting> given, const Seat& seat) : all_(std::move(given)), seat_(seat) {}

  std::vector<Setting> translate() {
    const bool was_kraft = find("process.roles") != nullptr;
    rename();
    if (!was_kraft) {
      move_data();
    }
    name_node();
    add_listeners();
    join_quorum();
    keep_what_one_broker_can();
    judge_the_rest();
    return std::move(all_);
  }

 private:
  Setting* find(std::string_view name) {
    const auto found = std::ranges::find_if(
        all_, [&](const Setting& each) { return each.name == name && !each.left_out; });
    return found == all_.end() ? nullptr : &*found;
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
  void leave_out(std::string_view name, std::string_view why) {
    if (Setting* found = find(name); found != nullptr) {
      found->left_out = true;
      found->why = why;
    }
  }

  void rename() {
    for (const auto& [old_name, new_name] : renamed) {
      if (Setting* found = find(old_name); found != nullptr && find(new_name) == nullptr) {
        found->name = new_name;
        found->why = fmt::format("{} is called {} now", old_name, new_name);
      }
    }
  }

  void move_data() {
    const char* name = find("log.dirs") != nullptr ? "log.dirs" : "log.dir";
    const Setting* found = find(name);
    if (found == nullptr && seat_.data.empty()) {
      return;
    }
    std::vector<std::string> folders = parts_of(value(name));
    for (std::string& folder : folders) {
      folder += "-kraft";
    }
    set(found == nullptr ? "log.dirs" : name,
        seat_.data.empty() ? fmt::format("{}", fmt::join(folders, ",")) : seat_.data,
        "a new folder: Kafka 4 cannot read the data of a ZooKeeper cluster");
  }

  void name_node() {
    if (value("node.id", "0").starts_with('-')) {  // "choose one for me"
      set("node.id", seat_.id.empty() ? "1" : seat_.id,
          "Kafka 4 does not choose the number for you");
    }
    set_if_missing("node.id", seat_.id.empty() ? "1" : seat_.id, "each node needs a number");
    set_if_missing("process.roles", seat_.is_controller ? "broker,controller" : "broker",
                   "controllers replaced ZooKeeper; this node is also a controller");
    if (!seat_.is_controller) {
      find("process.roles")->why =
          "controllers replaced ZooKeeper; the first three nodes are controllers";
    }
  }

  // The lists of listeners replaced advertised.host.name, host.name and their ports.
  void add_listeners() {
    const std::string port = value("port", "9092");
    if (find("advertised.host.name") != nullptr || find("advertised.port") != nullptr) {
      set_if_missing("advertised.listeners",
                     fmt::format("PLAINTEXT://{}:{}", value("advertised.host.name", seat_.host),
                                 value("advertised.port", port)),
                     "replaces advertised.host.name and advertised.port");
    } else if (seat_.host != "localhost") {
      set_if_missing("advertised.listeners", fmt::format("PLAINTEXT://{}:{}", seat_.host, port),
                     "clients connect to this address");
    }
    std::vector<std::string> listeners = parts_of(value("listeners"));
    if (listeners.empty() && find("host.name") == nullptr && find("port") == nullptr) {
      for (const std::string& advertised : parts_of(value("advertised.listeners"))) {
        listeners.push_back(fmt::format("{}://:{}", name_of(advertised), port_of(advertised)));
      }
    }
    if (listeners.empty()) {
      listeners.push_back(fmt::format("PLAINTEXT://{}:{}", value("host.name"), port));
    }
    for (const char* old : {"advertised.host.name", "advertised.port"}) {
      leave_out(old, "advertised.listeners replaced it");
    }
    for (const char* old : {"host.name", "port"}) {
      leave_out(old, "listeners replaced it");
    }
    const std::string names = value("controller.listener.names", controller);
    const bool has_controllers = std::ranges::any_of(
        listeners, [&](const std::string& each) { return name_of(each) == names; });
    if (seat_.is_controller && !has_controllers) {
      listeners.push_back(fmt::format("{}://:{}", names, seat_.controller_port));
    }
    set("listeners", fmt::format("{}", fmt::join(listeners, ",")),
        "the controller needs its own listener");
    map_protocols(listeners, names);
  }

  void map_protocols(const std::vector<std::string>& listeners, const std::string& controllers) {
    std::vector<std::string> protocols = parts_of(value("listener.security.protocol.map"));
    const auto is_mapped = [&](const std::string& name) {
      return std::ranges::any_of(
          protocols, [&](const std::string& each) { return each.starts_with(name + ":"); });
    };
    constexpr std::array known = {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};
    for (const std::string& listener : listeners) {
      const std::string name = name_of(listener);
      if (!is_mapped(name)) {
        const bool is_protocol = std::ranges::find(known, name) != known.end();
        protocols.push_back(fmt::format("{}:{}", name, is_protocol ? name : "PLAINTEXT"));
      }
    }
    if (!is_mapped(controllers)) {
      protocols.push_back(controllers + ":PLAINTEXT");
    }
    set("listener.security.protocol.map", fmt::format("{}", fmt::join(protocols, ",")),
        "the controller's listener needs a protocol, too");
    set_if_missing("controller.listener.names", controllers, "which listener the controller uses");
  }

  void join_quorum() {
    if (find("controller.quorum.bootstrap.servers") != nullptr ||
        find("controller.quorum.voters") != nullptr) {
      return;
    }
    if (seat_.voters.empty()) {
      set("controller.quorum.bootstrap.servers",
          fmt::format("{}:{}", seat_.host, seat_.controller_port),
          "where the controller is. Before the first start, run: kafka-storage.sh format "
          "--standalone");
    } else {
      set("controller.quorum.voters", seat_.voters, "the controllers, as node.id@host:port");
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
            fmt::format("the cluster has only {}", counted(most, "broker")));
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
    if (setting.name.starts_with("confluent.") || setting.value.starts_with("io.confluent.")) {
      refuse("only Confluent Server has it");
    } else if (std::ranges::find(old_authorizers, setting.value) != old_authorizers.end()) {
      refuse(
          "NOT TRANSLATED: Apache Kafka has StandardAuthorizer instead, which needs super.users. "
          "kraftlab's broker has no access control");
    } else if (setting.name.starts_with("zookeeper.")) {
      refuse("Kafka 4 runs without ZooKeeper; the controller settings replaced it");
    } else if (known == nullptr) {
      std::string note = kafka::note_on_key(setting.name).value_or("");
      note.erase(note.find_last_not_of('.') + 1);
      const size_t reason = note.find(": ");
      reason != std::string::npos ? refuse(note.substr(reason + 2)) : void(setting.why = note);
    } else if (setting.value.find('$') == std::string::npos) {
      if (const auto good = kafka::check_value(*known, setting.value); !good) {
        refuse("Kafka 4 rejects this value: " + good.error().message);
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

std::string free_controller_port(const std::vector<std::string>& listeners) {
  int port = 9093;
  const auto is_taken = [&](const std::string& each) {
    return std::ranges::any_of(parts_of(each), [&](const std::string& listener) {
      return port_of(listener) == std::to_string(port);
    });
  };
  while (std::ranges::any_of(listeners, is_taken)) {
    ++port;
  }
  return std::to_string(port);
}

}  // namespace kraftlab
