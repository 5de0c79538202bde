#include "labs/cli/modernize/broker_service.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>

#include "broker/base/text.h"
#include "broker/config/properties.h"
#include "labs/cli/modernize/service_commands.h"
#include "labs/cli/modernize/shell_words.h"
#include "labs/cli/modernize/vendors.h"
#include "labs/local/os/installation.h"

namespace kraftlab {
namespace {

constexpr std::string_view todays_start = "/etc/kafka/docker/run";

bool is_in_rows(std::string_view kind, std::string_view vendor, const std::string& name) {
  return std::ranges::any_of(broker_rows(kind, vendor), [&](const Words& row) {
    return std::ranges::any_of(row, [&](const std::string& pattern) {
      return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
    });
  });
}

// The broker's start in a script becomes that of apache/kafka.
Rewritten with_todays_start(std::string_view script) {
  const std::string words = without_quotes(script);
  TextChanges changes;
  Rewritten made;
  for (const ShellWord& word : shell_words(words)) {
    if (starts_old_broker(word.text)) {
      changes.replace(word.begin, word.end, std::string(todays_start));
      made.why.push_back(fmt::format("{} replaces {}", todays_start, word.text));
    }
  }
  made.text = changes.apply_to(script);
  return made;
}

}  // namespace

BrokerService::BrokerService(const Service& service)
    : service_(&service), vendor_(broker_vendor(service.text("image"))) {
  for (const auto& [name, value] : service.variables()) {
    read_variable(name, value);
  }
  read_overrides();
}

void BrokerService::read_variable(const std::string& name, std::string value) {
  const std::string today = todays_variable(name, *service_);
  const kafka::ConfigMap setting = kafka::properties_from_environment({{today, ""}});
  const auto is_command = [&](const Words& row) { return row.at(0) == name; };
  if (std::ranges::any_of(broker_rows("command", vendor_), is_command) ||
      name == "CUSTOM_INIT_SCRIPT") {
    outcomes_.push_back(
        {name, "", "",
         "NOT TRANSLATED: apache/kafka runs no such command; write its result into the settings"});
  } else if (today.starts_with("KAFKA_CREATE_TOPICS")) {
    outcomes_.push_back({name, "", "", "a separate service creates the topics"});
  } else if (today != name && service_->variables().contains(today)) {
    outcomes_.push_back({name, "", "", today + " is set, too"});
  } else if (setting.empty() && (name.starts_with("KAFKA_") ||
                                 !is_in_rows("ignore", vendor_, name) || name == "JMX_PORT")) {
    const std::string agent = unmounted_agent(value, *service_);
    outcomes_.push_back({name, today, value,
                         !agent.empty()  ? "NOT TRANSLATED: the new image lacks " + agent + "; mount it"
                         : today == name ? ""
                                         : "was " + name});
  } else if (is_in_rows("ignore", vendor_, name) || is_in_rows("security", vendor_, name)) {
    const bool is_security =
        name.contains("USER") || name.contains("PASSWORD") || name.contains("TLS");
    const std::string_view instead =
        name.contains("ZOOKEEPER") ? ""
        : name.contains("TLS") || name.contains("CERTIFICATE")
            ? "; apache/kafka takes KAFKA_SSL_*"
            : "; apache/kafka takes users in KAFKA_LISTENER_NAME_*_SASL_JAAS_CONFIG";
    outcomes_.push_back(
        {name, "", "",
         is_security ? fmt::format("NOT TRANSLATED: only the old image reads it{}", instead)
                     : "only the old image reads it"});
  } else {
    std::string why;
    for (size_t at = value.find("_{"); at != std::string::npos; at = value.find("_{", at)) {
      const size_t size = std::min(value.find('}', at), value.size()) - at + 1;
      const std::string command = value.substr(at, size);
      const std::string instead = command.contains("PORT") ? "9094" : "localhost";
      why = fmt::format("NOT TRANSLATED: {} stands in for {}", instead, command);
      value.replace(at, size, instead);
    }
    given_.push_back({.name = setting.begin()->first, .value = value, .why = why});
    names_.push_back(name);
  }
}

// kafka-server-start.sh FILE --override listeners=$${KAFKA_LISTENERS}
void BrokerService::read_overrides() {
  std::string script = service_->script();
  std::ranges::replace_if(script, [](char c) { return c == '"' || c == '\''; }, ' ');
  const std::vector<ShellWord> words = shell_words(script);
  for (size_t i = 1; i < words.size(); ++i) {
    const auto property = kafka::parse_override(words[i].text);
    if (words[i - 1].text != "--override" || !property) {
      continue;
    }
    const std::string value = property->value.starts_with("$$")
                                  ? interpolated(property->value.substr(1), service_->variables())
                                  : property->value;
    if (const auto found = std::ranges::find(given_, property->key, &Setting::name);
        found == given_.end()) {
      given_.push_back({.name = property->key, .value = value, .why = "was an --override"});
      names_.emplace_back();
    } else if (found->value != value) {
      *found = {.name = property->key, .value = value, .why = "was an --override"};
    }
  }
}

std::string BrokerService::id() const {
  const std::string node = value_in(given_, "node.id");
  const std::string id(kafka::trim(node.empty() ? value_in(given_, "broker.id") : node));
  return id.starts_with('-') ? "" : id;
}

std::string BrokerService::obstacle() const {
  if (!service_->unread.empty()) {
    return service_->unread.front() +
           adapted(" cannot be read; run ./lab modernize FILE with that file in its place");
  }
  const std::string listeners = value_in(given_, "listeners");
  if (!listeners_in(listeners.empty() ? value_in(given_, "advertised.listeners") : listeners,
                    service_->known)) {
    return "its listeners are not known; write them as NAME://host:port, or give their variable a "
           "value in .env";
  }
  for (const Mount& mount : service_->mounts()) {
    // Confluent's image writes its own file, unless a command names this one.
    const bool is_read =
        !mount.target.starts_with("/etc/kafka/") || service_->script().contains(mount.target);
    if (mount.target.ends_with("/server.properties") && is_read) {
      return adapted(
          "its settings are in {}; run ./lab modernize on that file, and mount it at "
          "/mnt/shared/config/server.properties of {}",
          mount.source, todays_image);
    }
  }
  return "";
}

bool BrokerService::holds_data(const Mount& mount) const {
  Words folders = split_at(value_in(given_, "log.dirs") + "," + value_in(given_, "log.dir"), ",");
  for (const char* kind : {"volume", "stores"}) {
    for (const Words& row : broker_rows(kind, vendor_)) {
      folders.push_back(row.at(0));
    }
  }
  return mount.target != "/tmp" && std::ranges::any_of(folders, [&](const std::string& folder) {
           return is_within(interpolated(folder, service_->known), mount.target);
         });
}

std::string BrokerService::new_data_folder() const {
  if (std::ranges::any_of(service_->mounts(),
                          [&](const Mount& each) { return holds_data(each); })) {
    return std::string(data_folder);
  }
  const bool names_folder = !(value_in(given_, "log.dirs") + value_in(given_, "log.dir")).empty();
  return names_folder ? std::string(data_subfolder) : "";
}

void BrokerService::translate(Seat seat, const std::string& cluster_id) {
  seat_ = std::move(seat);

  settings_ = todays_settings(given_, seat_);
  for (size_t i = 0; i < settings_.size(); ++i) {
    const Setting& setting = settings_[i];
    const std::string old_name = i < names_.size() ? names_[i] : "";
    const bool is_renamed = old_name.empty() || setting.name != given_[i].name;
    const std::string name =
        is_renamed ? kafka::environment_name(setting.name) : todays_variable(old_name, *service_);
    std::string why = !setting.why.empty() || name == old_name ? setting.why : "was " + old_name;
    if (!setting.left_out && name != old_name && !seat_.known.contains(old_name) &&
        setting.value == "${" + old_name + "}") {
      why += fmt::format("\nNOT TRANSLATED: without {}, this is now empty, not unset", old_name);
    }
    outcomes_.push_back({old_name, setting.left_out ? "" : name, setting.value, why});
  }
  if (!cluster_id.empty() && !variables_after().contains("CLUSTER_ID")) {
    outcomes_.push_back({"", "CLUSTER_ID", cluster_id, "each cluster in this file needs its own"});
  }
}

std::string BrokerService::address() const {
  const std::string inner = inner_address(settings_, seat_);
  const auto listeners = listeners_in(value_in(settings_, "listeners"), seat_.known);
  if (!inner.empty() || !listeners || listeners->empty()) {
    return inner.empty() ? seat_.hosts.front() + ":9092" : inner;
  }
  const Listener& first = listeners->front();
  const bool is_everywhere = first.host.empty() || first.host == "0.0.0.0";
  return (is_everywhere ? seat_.hosts.front() : first.host) + ":" + first.port;
}

Variables BrokerService::variables_after() const {
  Variables variables;
  for (const Outcome& each : outcomes_) {
    if (!each.name.empty()) {
      variables[each.name] = each.value;
    }
  }
  return variables;
}

void BrokerService::record_variables(const BrokerService* base, ComposeChanges& changes) const {
  Variables inherited = service_->inherited;
  if (base != nullptr) {
    std::erase_if(inherited, [&](const auto& each) {
      return base->service().variables().contains(each.first);
    });
    Variables of_base = base->variables_after();
    of_base.merge(inherited);
    inherited = std::move(of_base);
  }
  const Variables& own = service_->own;
  const Variables after = variables_after();
  for (const auto& [old_name, name, value, why] : outcomes_) {
    const bool goes = !old_name.empty() && !after.contains(old_name);
    const bool is_renamed =
        goes && !name.empty() && own.contains(old_name) && !inherited.contains(old_name);
    const Variables& source = own.contains(name) ? own : inherited;
    const bool is_secret =
        (name.contains("PASSWORD") || name.contains("JAAS")) && !own.contains(old_name);
    if (name.empty() || (!is_renamed && source.contains(name) && source.at(name) == value)) {
      if (!name.empty() && why.contains(not_translated)) {
        changes.comment(service_->path({"environment", name}), why);
      }
    } else if (is_secret) {  // it stays out of the compose file
      changes.mark(service_->path(),
                   fmt::format("rename {} to {} in the file that sets it", old_name, name));
      continue;
    } else {
      changes.set(service_->path({"environment", name}), value, why, is_renamed ? old_name : "");
    }
    if (goes && !is_renamed && (own.contains(old_name) || inherited.contains(old_name))) {
      changes.unset(*service_, old_name, inherited.contains(old_name),
                    name.empty() ? why : name + " replaces it");
    }
  }
  for (const auto& [name, value] : inherited) {
    if (!after.contains(name) && !service_->variables().contains(name)) {
      changes.unset(*service_, name, true, "it is only for the service that this one extends");
    }
  }
}

void BrokerService::record_volumes(std::set<std::string>& volumes, ComposeChanges& changes) const {
  constexpr std::string_view why = "Kafka 4 cannot read the data of a ZooKeeper cluster";
  bool has_new = false;
  for (const Mount& mount : service_->mounts()) {
    const bool is_of_image = std::ranges::any_of(
        Words{"/opt/bitnami", "/bitnami", "/etc/confluent", "/docker-entrypoint-initdb.d",
              "/opt/kafka/config"},
        [&](const std::string& folder) { return is_within(mount.target, folder); });
    if (!holds_data(mount)) {
      if (is_of_image) {
        changes.mark(service_->path({"volumes", mount.key}),
                     mount.target + " belongs to the old image");
      }
    } else if (!has_new) {
      has_new = true;
      std::string name = service_->name + "-data";
      while (!volumes.insert(name).second) {
        name += "-kraft";
      }
      changes.add_item(service_->path({"volumes"}), fmt::format("{}:{}", name, data_folder),
                       fmt::format("a new volume in place of {}: {}",
                                   mount.source.empty() ? mount.target : mount.source, why),
                       mount.key);
      changes.set({"volumes", name}, {}, "for the data of " + service_->name);
    } else if (!mount.key.empty()) {
      changes.leave_out(service_->path({"volumes", mount.key}), why);
    }
  }
}

void BrokerService::record_commands(const OldCluster& cluster, ComposeChanges& changes) const {
  const auto rewrite = [&](std::string_view text) {
    Rewritten start = with_todays_start(text);
    Rewritten made = for_cluster(start.text, cluster, Place::TodaysImage);
    std::ranges::move(start.why, std::back_inserter(made.why));
    return made;
  };
  const std::string old = service_->script();
  const std::string script = rewrite(old).text;
  // A broker that waited for ZooKeeper would now wait for itself.
  const bool waits =
      for_cluster(old, cluster, Place::Machine).text != todays_command(old, cluster.address).text;
  const bool is_only_start = script == todays_start || old == "start";
  const bool stays = !is_only_start && script.contains(todays_start) && !waits &&
                     cluster.zookeeper_in(script).empty() && runs_in_todays_image(script, {"run"});
  for (const char* key : {"entrypoint", "command"}) {
    const YamlNode* command = service_->field(key);
    if (command == nullptr) {
      continue;
    }
    const std::string why =
        is_only_start
            ? "the new image starts the broker by itself"
            : "NOT TRANSLATED: it belongs to the old image; the new image starts the broker";
    if (stays) {
      changes.mark(service_->path({key}),
                   "only Kafka's programs were changed; check the rest against the new image");
      change_command(*command, service_->path({key}), rewrite, changes);
    } else if (service_->owns(key)) {
      changes.leave_out(service_->path({key}), why);
    } else if (service_->base.empty()) {
      changes.set(service_->path({key}),
                  Words{key == std::string_view("command") ? std::string(todays_start) : "env"},
                  why);
    }
  }
}

void BrokerService::record_health_check(const OldCluster& cluster, ComposeChanges& changes) const {
  const YamlNode* health = service_->field("healthcheck");
  const YamlNode* test = health == nullptr ? nullptr : health->find("test");
  if (test == nullptr) {
    return;
  }
  OldCluster itself = cluster;
  itself.address = address();
  const auto rewrite = [&](std::string_view text) {
    return for_cluster(text, itself, Place::TodaysImage);
  };
  Words words = test->texts();
  std::erase_if(words, [](const std::string& each) { return each.starts_with("CMD"); });
  const std::string old = kafka::join_with(" ", words);
  const Rewritten made = rewrite(old);
  const YamlPath path = service_->path({"healthcheck", "test"});
  if (runs_in_todays_image(old) && cluster.zookeeper_in(made.text).empty() &&
      !made.text.contains("2181") && !kafka::join_with("", made.why).contains(not_translated) &&
      !made.text.starts_with("true")) {
    change_command(*test, path, rewrite, changes);
    return;
  }
  const std::string ask =
      inner_address(settings_, seat_).empty()
          ? "nc -z " + kafka::join_with(" ", split_at(address(), ":"))
          : "/opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server " + address();
  changes.set(path, ask, "the old test needs ZooKeeper or a program of the old image:\n  " + old);
}

// wurstmeister's image asked Docker which port it had published, and advertised that.
void BrokerService::record_ports(ComposeChanges& changes) const {
  const YamlNode* ports = service_->layers.front()->find("ports");
  if (ports != nullptr && value_in(given_, "advertised.listeners").empty() && seat_.brokers == 1 &&
      std::ranges::count(ports->entries(), "9092",
                         [](const YamlNode* each) { return item_key(*each); }) > 0 &&
      !value_in(given_, "advertised.host.name").empty() &&
      value_in(given_, "advertised.port").empty()) {
    changes.add_item(service_->path({"ports"}), "9092:9092",
                     "the port in KAFKA_ADVERTISED_LISTENERS", "9092");
  }
}

void BrokerService::record(const OldCluster& cluster, const BrokerService* base,
                           std::set<std::string>& volumes, ComposeChanges& changes) const {
  replace_image(*service_, changes);
  if (service_->owns("build")) {
    changes.leave_out(service_->path({"build"}),
                      "NOT TRANSLATED: the new image lacks what this build added");
  } else if (service_->field("build") != nullptr && base == nullptr) {
    changes.mark(service_->path({"extends"}),
                 "remove `build` from the service that this one extends");
  }
  for (const Words& programs : broker_rows("bundles", vendor_)) {
    if (programs.size() > 1) {
      changes.mark(service_->path(), "the new image has only Kafka; the old one also ran " +
                                         kafka::join_with(", ", programs));
    }
  }
  const YamlNode* deploy = service_->field("deploy");
  const std::string copies =
      service_->text("scale") + (deploy == nullptr ? "" : deploy->text_of("replicas"));
  if (!copies.empty() && copies != "1") {
    changes.mark(service_->path(),
                 "each node needs its own KAFKA_NODE_ID, so write a service for each replica");
  }
  record_commands(cluster, changes);
  record_health_check(cluster, changes);
  record_variables(base, changes);
  record_volumes(volumes, changes);
  record_ports(changes);
}

}  // namespace kraftlab
