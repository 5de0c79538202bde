#include "broker/zookeeper/writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "broker/config/topic_config.h"
#include "broker/core/controller/topic_name.h"
#include "broker/zookeeper/properties.h"

namespace kafka::zookeeper {
namespace {

constexpr int32_t operation_timeout_ms = 30'000;

constexpr auto removed_topic_configs =
    std::to_array<std::string_view>({"message.downconversion.enable", "message.format.version",
                                     "message.timestamp.difference.max.ms"});

std::unexpected<Error> unsupported(std::string reason) {
  return fail(ErrorCode::UnsupportedVersion, std::move(reason));
}

// Returns the rest of `path` after the prefix `folder`, or nullopt if it lacks that prefix.
std::optional<std::string> below(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) ? std::optional<std::string>(path.substr(folder.size()))
                                  : std::nullopt;
}

std::optional<std::string> child_of(std::string_view path, std::string_view folder) {
  const auto name = below(path, folder);
  return name && !name->contains('/') ? name : std::nullopt;
}

AlterConfigsRequest replacing(const ConfigResource& resource, const ConfigMap& config) {
  AlterConfigsRequest request;
  auto& altered = request.resources.emplace_back();
  altered.resource_type = static_cast<int8_t>(resource.type);
  altered.resource_name = resource.name;
  for (const auto& [name, value] : config) {
    altered.configs.push_back({name, value});
  }
  return request;
}

Result<Plan> configure_topic(const Cluster& cluster, const std::string& name,
                             std::string_view data) {
  TRY(check_topic_name(name));
  auto config = TRY(parse_config_json(data));
  Plan plan;
  for (const std::string_view removed : removed_topic_configs) {
    if (config.erase(std::string(removed)) > 0) {
      plan.dropped.emplace_back(removed);
    }
  }
  TRY(check_topic_configs(config, cluster.config));
  if (cluster.image.topic(name) == nullptr) {
    plan.action = PendingConfig{name, std::move(config)};
  } else {
    plan.action = Operation(replacing({ConfigResourceType::Topic, name}, config));
  }
  return plan;
}

// Keeps the broker's existing secrets. The tree hides them, so the client's new settings lack them.
Result<Plan> configure_broker(const Cluster& cluster, const std::string& name,
                              std::string_view data) {
  const ConfigResource resource{ConfigResourceType::Broker, name == default_name ? "" : name};
  auto config = TRY(parse_config_json(data));
  for (const auto& [key, value] : cluster.image.configs(resource)) {
    if (is_secret(key)) {
      config.try_emplace(key, value);
    }
  }
  return Plan{Operation(replacing(resource, config))};
}

Result<Plan> set_quotas(const Cluster& cluster, const QuotaEntity& entity, std::string_view data) {
  const auto config = TRY(parse_config_json(data));
  AlterClientQuotasRequest request;
  auto& entry = request.entries.emplace_back();
  for (const auto& [type, name] : entity) {
    entry.entity.push_back({type, name});
  }
  for (const auto& [key, value] : config) {
    if (key.starts_with("SCRAM-")) {
      return unsupported(
          "SCRAM users cannot be stored through ZooKeeper's interface. In Kafka 4, "
          "kafka-configs.sh "
          "--bootstrap-server adds them");
    }
    TRY(check_value({.name = key, .type = ConfigType::Double}, value));
    entry.ops.push_back({key, to_double(value), false});
  }
  if (const auto old = cluster.image.client_quotas().find(entity);
      old != cluster.image.client_quotas().end()) {
    for (const auto& [key, value] : old->second) {
      if (!config.contains(key)) {
        entry.ops.push_back({key, 0, true});
      }
    }
  }
  return Plan{Operation(std::move(request))};
}

Result<Plan> create_topic(const Cluster& cluster, const std::string& name,
                          const Assignment& assignment) {
  const Znode* pending = cluster.tree.find(
      fmt::format("{}/config/topics/{}", cluster.settings.chroot.value_or(""), name));
  const auto config = TRY(parse_config_json(pending == nullptr ? "" : pending->data));
  CreateTopicsRequest request{.timeout_ms = operation_timeout_ms};
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  for (const auto& replicas : assignment) {
    topic.assignments.push_back({static_cast<int32_t>(topic.assignments.size()), replicas});
  }
  for (const auto& [key, value] : config) {
    topic.configs.push_back({key, value});
  }
  return Plan{Operation(std::move(request))};
}

Result<Plan> add_partitions(const TopicImage& topic, const Assignment& assignment) {
  const size_t old_count = topic.partitions.size();
  if (assignment.size() < old_count ||
      !std::ranges::equal(topic.partitions, std::span(assignment).first(old_count), {},
                          &PartitionImage::replicas)) {
    return fail(ErrorCode::InvalidReplicaAssignment,
                "existing partitions must keep their replicas. To move them, use "
                "kafka-reassign-partitions.sh");
  }
  if (assignment.size() == old_count) {
    return Plan{};
  }
  CreatePartitionsRequest request{.timeout_ms = operation_timeout_ms};
  auto& grown = request.topics.emplace_back();
  grown.name = topic.name;
  grown.count = static_cast<int32_t>(assignment.size());
  grown.assignments.emplace();
  for (const auto& replicas : std::span(assignment).subspan(old_count)) {
    grown.assignments->push_back({replicas});
  }
  return Plan{Operation(std::move(request))};
}

Result<Plan> assign_replicas(const Cluster& cluster, const std::string& name,
                             std::string_view data) {
  const auto assignment = TRY(parse_topic_json(data));
  const TopicImage* topic = cluster.image.topic(name);
  return topic == nullptr ? create_topic(cluster, name, assignment)
                          : add_partitions(*topic, assignment);
}

Plan delete_topic(const Cluster& cluster, const std::string& name) {
  if (cluster.image.topic(name) == nullptr) {
    return {};
  }
  DeleteTopicsRequest request{.timeout_ms = operation_timeout_ms};
  request.topics.push_back({name, {}});
  return {Operation(std::move(request))};
}

Result<Plan> generate_broker_id(BrokerSettings settings) {
  if (settings.generated_ids == INT32_MAX) {
    return fail(ErrorCode::InvalidRequest, "no broker id is left to generate");
  }
  ++settings.generated_ids;
  return Plan{Operation(std::move(settings))};
}

Result<Plan> adopt_settings(const BrokerSettings& old, std::string_view data) {
  auto settings = TRY(parse_broker_settings_json(data));
  TRY(check_chroot(settings.chroot.value_or("/"), old.chroot));
  if (settings.config != controller_settings_in(settings.config)) {
    return fail(ErrorCode::InvalidConfig, "the controller does not take one of these settings");
  }
  settings.generated_ids = old.generated_ids;
  return Plan{Operation(std::move(settings))};
}

Result<Plan> plan_below_chroot(const Cluster& cluster, std::string_view path,
                               std::string_view data) {
  if (const auto name = child_of(path, "/config/topics/")) {
    return configure_topic(cluster, *name, data);
  }
  if (const auto name = child_of(path, "/config/brokers/")) {
    return configure_broker(cluster, *name, data);
  }
  if (const auto entity = quota_entity(below(path, "/config/").value_or(""))) {
    return set_quotas(cluster, *entity, data);
  }
  if (const auto name = child_of(path, "/brokers/topics/")) {
    return assign_replicas(cluster, *name, data);
  }
  if (const auto name = child_of(path, "/admin/delete_topics/")) {
    return delete_topic(cluster, *name);
  }
  if (child_of(path, "/config/changes/config_change_")) {
    return Plan{};
  }
  if (path == sequence_path) {
    return generate_broker_id(cluster.settings);
  }
  if (path.starts_with("/admin/")) {
    return unsupported(
        "reassignments and elections are not taken through ZooKeeper's interface. Run the tool "
        "with "
        "--bootstrap-server");
  }
  return unsupported(std::string(only_kafkas_metadata));
}

}  // namespace

Refusal refusal_of(const Error& error) {
  switch (error.code) {
    case ErrorCode::UnsupportedVersion:
      return {Code::Unimplemented, error.message};
    case ErrorCode::TopicAlreadyExists:
      return {Code::NodeExists, error.message};
    case ErrorCode::UnknownTopicOrPartition:
      return {Code::NoNode, error.message};
    case ErrorCode::KafkaStorageError:
    case ErrorCode::RequestTimedOut:
      return {Code::SystemError, error.message};
    default:
      return {Code::BadArguments,
              error.message.empty() ? std::string(name(error.code)) : error.message};
  }
}

Result<Plan> plan_write(const Cluster& cluster, std::string_view path, std::string_view data) {
  if (path == broker_settings_path) {
    return adopt_settings(cluster.settings, data);
  }
  return plan_below_chroot(cluster, below(path, cluster.settings.chroot.value_or("")).value_or(""),
                           data);
}

}  // namespace kafka::zookeeper
