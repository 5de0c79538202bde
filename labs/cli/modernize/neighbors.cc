#include "labs/cli/modernize/neighbors.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/base/text.h"
#include "labs/cli/modernize/service_commands.h"
#include "labs/cli/modernize/vendors.h"

namespace kraftlab {
namespace {

// A program that no longer needs ZooKeeper, but only the brokers. Its variables begin with
// `prefix`.
struct Companion {
  std::string_view prefix;
  // The variable that must name a broker. A * stands for the beginning of the old variable's name.
  std::string_view brokers;
  std::string_view scheme;
};
constexpr std::array companions = {
    Companion{"SCHEMA_REGISTRY_", "SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "PLAINTEXT://"},
    Companion{"KAFKA_REST_", "KAFKA_REST_BOOTSTRAP_SERVERS", "PLAINTEXT://"},
    Companion{"CONNECT_", "CONNECT_BOOTSTRAP_SERVERS", ""},
    Companion{"CONTROL_CENTER_", "CONTROL_CENTER_BOOTSTRAP_SERVERS", ""},
    Companion{"KSQL_", "KSQL_BOOTSTRAP_SERVERS", ""},
    Companion{"KAFKA_CLUSTERS_", "*_BOOTSTRAPSERVERS", ""},
};

// Parts of the names of images that keep their own data in ZooKeeper.
constexpr std::array zookeeper_users = {"solr",  "hbase",  "nifi",  "clickhouse", "pinot", "druid",
                                        "storm", "hadoop", "drill", "pulsar",     "flink", "dubbo"};
// Parts of the names of images that read Kafka's metadata from ZooKeeper, or show ZooKeeper itself.
constexpr std::array zookeeper_readers = {"kafka-manager", "cmak",   "zoonavigator",  "zkui",
                                          "zookeeper",     "burrow", "offset-monitor"};

bool image_is_among(const Service& service, const auto& names) {
  const std::string image = image_name(service.text("image"));
  return std::ranges::any_of(names, [&](const char* each) { return image.contains(each); });
}

bool names_zookeeper(const Service& service, const std::string& value, const OldCluster& cluster) {
  const std::string text = interpolated(value, service.known);
  return !cluster.zookeeper_in(text).empty() ||
         std::ranges::count(cluster.zookeeper_addresses, text) > 0;
}

// Replaces a variable that names ZooKeeper with one that names a broker. Returns false if the
// variable must stay.
bool change_variable(const Service& service, const std::string& name, const OldCluster& cluster,
                     ComposeChanges& changes) {
  const bool is_kafdrop = service.text("image").contains("kafdrop");
  const auto found = std::ranges::find_if(
      companions, [&](const Companion& each) { return name.starts_with(each.prefix); });
  if (found == companions.end() && !is_kafdrop) {
    return false;
  }
  const Companion companion = is_kafdrop ? Companion{"", "KAFKA_BROKERCONNECT", ""} : *found;
  std::string brokers(companion.brokers);
  if (brokers.starts_with('*')) {
    brokers.replace(0, 1, name.substr(0, name.find('_', companion.prefix.size())));
  }
  const bool is_inherited = service.inherited.contains(name);
  const bool is_missing = !service.variables().contains(brokers);
  if (is_missing) {
    changes.set(service.path({"environment", brokers}),
                std::string(companion.scheme) + cluster.address, "replaces " + name,
                is_inherited ? "" : name);
  }
  if (!is_missing || is_inherited) {
    changes.unset(service, name, is_inherited, "Kafka 4 has no ZooKeeper");
  }
  return true;
}

// Splits KAFKA_CREATE_TOPICS into topics. A variable for one field of a topic stays. A variable
// that holds whole topics is expanded, so that they can be split.
Words topics_to_create(const Service& broker) {
  std::string separator = todays_value(broker, "KAFKA_CREATE_TOPICS_SEPARATOR");
  separator = separator.empty() ? "," : (separator.contains("\\n") ? "\n" : separator);
  const auto entries_of = [&](std::string list) {
    std::erase_if(list, [](char c) { return c == '"' || c == '\''; });
    return split_at(list, separator);
  };
  Words topics;
  for (const std::string& entry : entries_of(todays_value(broker, "KAFKA_CREATE_TOPICS"))) {
    const bool has_fields = split_at(entry, ":").size() > 1;
    std::ranges::copy(has_fields ? Words{entry} : entries_of(interpolated(entry, broker.known)),
                      std::back_inserter(topics));
  }
  return topics;
}

}  // namespace

bool keeps_data_in_zookeeper(const Service& service) {
  return image_is_among(service, zookeeper_users);
}

bool asks_zookeeper(const Service& service, const OldCluster& cluster) {
  return !cluster.zookeeper_in(service.script()).empty() ||
         std::ranges::any_of(service.variables(), [&](const auto& each) {
           return names_zookeeper(service, each.second, cluster);
         });
}

bool change_neighbor(const Service& service, const OldCluster& cluster, ComposeChanges& changes) {
  const Words needed = needed_by(service);
  const bool waits = std::ranges::any_of(cluster.zookeepers, [&](const Service* each) {
    return std::ranges::count(needed, each->name) > 0;
  });
  if (!asks_zookeeper(service, cluster) && !waits) {
    return false;
  }
  if (keeps_data_in_zookeeper(service)) {
    return true;
  }
  bool still_asks = image_is_among(service, zookeeper_readers);
  for (const auto& [name, value] : service.variables()) {
    if (names_zookeeper(service, value, cluster) &&
        !change_variable(service, name, cluster, changes)) {
      still_asks = true;
    }
  }
  const auto rewrite = [&](std::string_view text) {
    return for_cluster(text, cluster, Place::OldImage);
  };
  for (const char* key : {"entrypoint", "command"}) {
    const YamlNode* command = service.field(key);
    if (command != nullptr && !cluster.zookeeper_in(as_script(*command)).empty()) {
      const std::string script = change_command(*command, service.path({key}), rewrite, changes);
      still_asks = still_asks || !cluster.zookeeper_in(script).empty();
    }
  }
  if (still_asks) {
    changes.mark(service.path(),
                 "it uses ZooKeeper, where Kafka 4 keeps nothing. For Kafka's topics and brokers, "
                 "it must ask " +
                     cluster.address);
  }
  return still_asks;
}

// Each topic in KAFKA_CREATE_TOPICS has the form name:partitions:replicas:policy.
void add_topics_service(const Service& broker, const std::string& name, const OldCluster& cluster,
                        ComposeChanges& changes) {
  Words commands;
  for (const std::string& topic : topics_to_create(broker)) {
    Words part = split_at(topic, ":");
    if (part.empty()) {
      continue;
    }
    if ((part.size() == 1 && topic.contains('$')) ||
        topic.find_first_of(" \t\n;&|<>()`\\*?") != std::string::npos) {
      changes.mark(broker.path(),
                   fmt::format("create the topic '{}' of KAFKA_CREATE_TOPICS yourself", topic));
      continue;
    }
    part.resize(4);
    commands.push_back(fmt::format(
        "/opt/kafka/bin/kafka-topics.sh --bootstrap-server {} --create --if-not-exists --topic {} "
        "--partitions {} --replication-factor {}{}",
        cluster.address, part[0], part[1].empty() ? "1" : part[1], part[2].empty() ? "1" : part[2],
        part[3].empty() ? "" : " --config cleanup.policy=" + part[3]));
  }
  if (commands.empty()) {
    return;
  }
  const std::string mode = broker.text("network_mode");
  changes.set({"services", name, "image"}, std::string(todays_image),
              "creates the topics of KAFKA_CREATE_TOPICS, then exits");
  changes.set({"services", name, "network_mode"}, mode == "host" ? mode : "service:" + broker.name,
              "");
  if (const YamlNode* profiles = broker.field("profiles"); profiles != nullptr) {
    changes.set({"services", name, "profiles"}, profiles->texts(), "");
  }
  changes.set({"services", name, "restart"}, std::string("on-failure"), "");
  changes.set({"services", name, "command"},
              fmt::format("bash -c '{}'", kafka::join_with(" && ", commands)), "");
}

}  // namespace kraftlab
