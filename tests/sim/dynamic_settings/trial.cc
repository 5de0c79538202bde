#include "tests/sim/dynamic_settings/trial.h"

#include <algorithm>
#include <stdexcept>

#include "broker/core/controller/client_quotas.h"
#include "broker/core/replica/replica_table.h"
#include "protocol/api/19_create_topics.h"

namespace kafka::sim::dynamic {

void require(bool holds, const std::string& what) {
  if (!holds) {
    throw std::runtime_error("the scenario requires that " + what);
  }
}

void Trial::start(Setup setup) {
  setup.properties.merge(ConfigMap{{"log.cleaner.backoff.ms", "100"},
                                   {"log.initial.task.delay.ms", "0"},
                                   {"log.retention.check.interval.ms", "100"}});
  const Shape shape = setup.brokers == 1 ? one_node : Shape{"apart", 0, setup.brokers, 1};
  script_.emplace(shape, setup.properties, true);
  script().wire.set_buffers(4 << 20);
  for (auto& [id, machine] : script().cluster.machines()) {
    setup.prepare(machine);
  }
  require(script().await_cluster(), "the cluster starts");
  create_topic(setup);
  require(
      row_.cluster.empty() || script().alter_configs(ConfigResourceType::Broker, "", row_.cluster),
      "the other settings are accepted");
  if (!row_.before.empty()) {
    set(row_.before);
  }
  run_for(soon_ms);
  socket_.emplace(script());
}

void Trial::create_topic(const Setup& setup) {
  CreateTopicsRequest request;
  request.topics.push_back({.name = topic_name, .num_partitions = -1, .replication_factor = -1});
  for (int32_t index = 0; index < setup.partitions; ++index) {
    request.topics[0].assignments.push_back({index, script().cluster.brokers()});
  }
  for (const auto& [key, value] : row_.topic) {
    request.topics[0].configs.push_back({key, value});
  }
  const auto response = script().call<CreateTopicsResponse>(1, request).value();
  require(response.topics.at(0).error_code == 0, "the topic is created");
}

void Trial::change(const ConfigMap& settings) {
  require(
      std::ranges::any_of(settings, [&](auto& one) { return one.first.ends_with(target_.name); }),
      "it changes the setting of its row");
  has_changed_ = true;
  is_control_ ? run_for(50) : alter(settings);
}

void Trial::alter(const ConfigMap& settings) {
  const auto alter_resource = [&](ConfigResourceType type, const std::string& name) {
    require(script().alter_configs(type, name, settings), "the value is accepted");
  };
  switch (target_.level) {
    case Level::Topic:
      alter_resource(ConfigResourceType::Topic, topic_name);
      break;
    case Level::Group:
      alter_resource(ConfigResourceType::Group, group_name);
      break;
    case Level::Cluster:
      alter_resource(ConfigResourceType::Broker, "");
      break;
    case Level::Broker:
      for (const int32_t id : script().cluster.brokers()) {
        alter_resource(ConfigResourceType::Broker, std::to_string(id));
      }
      break;
    case Level::Quota:
      alter_quota(target_.name, to_double(settings.at(target_.name)));
      break;
  }
  run_for(30);  // every broker reads it
}

void Trial::alter_quota(const std::string& key, double value) {
  using Entity = AlterClientQuotasRequest::EntityData;
  const Entity entity = std::ranges::find(quota_keys, key, &QuotaKey::name)->of_ip
                            ? Entity{"ip", address_of(socket_machine)}
                            : Entity{"client-id", socket_client_id};
  const AlterClientQuotasRequest request{.entries = {{.entity = {entity}, .ops = {{key, value}}}}};
  const auto response = script().call<AlterClientQuotasResponse>(1, request).value();
  require(response.entries.at(0).error_code == 0, "the quota is accepted");
}

Partition& Trial::replica(int32_t broker) {
  Partition* partition = node(broker).replicas().find(topic_name, 0);
  require(partition != nullptr, "the broker has the replica");
  return *partition;
}

Bytes Trial::batch_of(const Batch& batch) {
  BatchBuilder builder(batch.fields);
  const Bytes value(batch.value_bytes);
  for (int i = 0; i < batch.records; ++i) {
    builder.add(wall_ms() + batch.ahead_ms, bytes_of("key"), value);
  }
  return builder.build();
}

ProduceRequest Trial::produce_request(const Bytes& batch, int16_t acks, int32_t partition) {
  return {.acks = acks,
          .timeout_ms = 30'000,
          .topic_data = {
              {topic_name, script().topic_id(topic_name), {{partition, Records::of(batch)}}}}};
}

ProduceResponse::PartitionProduceResponse Trial::produce(const Bytes& batch, int16_t acks) {
  const auto response = socket().ask<ProduceResponse>(produce_request(batch, acks));
  return response.responses.at(0).partition_responses.at(0);
}

void Trial::append(const Batch& batch) {
  require(produce(batch_of(batch)).error_code == 0, "a batch is accepted");
}

ErrorCode Trial::produce_in_unknown_transaction() {
  const Bytes batch = batch_of(
      {.fields = {
           .transactional = true, .producer_id = 7, .producer_epoch = 0, .base_sequence = 0}});
  ProduceRequest request = produce_request(batch);
  request.transactional_id = "unknown";
  const auto response = socket().ask<ProduceResponse>(request, 11);
  return ErrorCode{response.responses.at(0).partition_responses.at(0).error_code};
}

FetchRequest Trial::fetch_request(int32_t max_wait_ms) {
  return {.max_wait_ms = max_wait_ms,
          .min_bytes = 1,
          .topics = {{.topic_id = script().topic_id(topic_name),
                      .partitions = {{.partition_max_bytes = 1 << 20}}}}};
}

}  // namespace kafka::sim::dynamic
