#include "tests/sim/script_fixture.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/base/check.h"
#include "broker/io/log_format.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/44_incremental_alter_configs.h"

namespace kafka::sim {

namespace {

constexpr Machine client_machine = 256;
constexpr int events_per_ms_max = 20'000;

ClusterSettings settings_of(const Shape& shape, ConfigMap properties, bool second_directory) {
  const std::string copies = std::to_string(std::min(3, shape.broker_count()));
  properties.merge(ConfigMap{{"default.replication.factor", copies},
                             {"offsets.topic.num.partitions", "1"},
                             {"offsets.topic.replication.factor", copies},
                             {"transaction.state.log.num.partitions", "1"},
                             {"transaction.state.log.replication.factor", copies},
                             {"transaction.state.log.min.isr", "1"},
                             {"share.coordinator.state.topic.num.partitions", "1"},
                             {"share.coordinator.state.topic.replication.factor", copies},
                             {"share.coordinator.state.topic.min.isr", "1"},
                             {"group.initial.rebalance.delay.ms", "0"}});
  set_log_sink([](LogLevel, std::string_view, std::string_view) {});
  set_check_handler([](const std::string& what) { throw Violation("CHECK", what); });
  return {.shape = shape, .second_directory = second_directory, .properties = properties};
}

}  // namespace

Script::Script(const Shape& shape, ConfigMap properties, bool second_directory)
    : cluster(world, wire, settings_of(shape, std::move(properties), second_directory)),
      client_(world, wire, client_machine, "script", cluster.brokers()) {
  wire.set_latency(2'000, 3'000);
  cluster.start_all();
}

void Script::run_for(int64_t ms) {
  run_until([] { return false; }, ms);
}

bool Script::run_until(const std::function<bool()>& is, int64_t ms_max) {
  const int64_t end_us = world.now_us() + ms_max * 1000;
  int64_t counted_ms = now_ms();
  int events = 0;
  while (!is()) {
    if (!world.step(end_us)) {
      return false;
    }
    events = std::exchange(counted_ms, now_ms()) == now_ms() ? events + 1 : 0;
    if (events > events_per_ms_max) {
      throw Violation("no node spins", fmt::format("time stands still at {} ms", now_ms()));
    }
  }
  return true;
}

bool Script::await_cluster() {
  return run_until([this] {
    return std::ranges::all_of(cluster.machines(), [](const auto& entry) {
      const auto& [id, machine] = entry;
      const BrokerImage* self = machine.node ? machine.node->image().broker(id) : nullptr;
      return machine.is_broker
                 ? self != nullptr && self->usable() && self->epoch == machine.node->broker_epoch()
                 : machine.node != nullptr;
    });
  });
}

bool Script::create_topic(const std::string& name, const ConfigMap& configs) {
  CreateTopicsRequest request;
  request.topics.push_back({.name = name, .num_partitions = -1, .replication_factor = -1});
  for (const auto& [key, value] : configs) {
    request.topics.back().configs.push_back({key, value});
  }
  const auto exists = [](const CreateTopicsResponse& response) {
    const ErrorCode error{response.topics.at(0).error_code};
    return error == ErrorCode::None || error == ErrorCode::TopicAlreadyExists;
  };
  return insist<CreateTopicsResponse>(request, exists) &&
         run_until([&] { return !topic_id(name).is_zero(); });
}

bool Script::alter_configs(ConfigResourceType type, const std::string& name,
                           const ConfigMap& configs) {
  IncrementalAlterConfigsRequest request;
  request.resources.push_back({.resource_type = static_cast<int8_t>(type), .resource_name = name});
  for (const auto& [key, value] : configs) {
    request.resources.back().configs.push_back({.name = key, .value = value});
  }
  const auto is_done = [](const IncrementalAlterConfigsResponse& response) {
    return response.responses.at(0).error_code == 0;
  };
  return insist<IncrementalAlterConfigsResponse>(request, is_done).has_value();
}

std::optional<int32_t> Script::find_coordinator(const std::string& key, int8_t type) {
  const auto found = insist<FindCoordinatorResponse>(
      FindCoordinatorRequest{.key_type = type, .coordinator_keys = {key}},
      [](const auto& response) { return response.coordinators.at(0).error_code == 0; });
  return found ? std::optional(found->coordinators.at(0).node_id) : std::nullopt;
}

OffsetCommitRequest Script::commit_request(const std::string& group, const Uuid& topic,
                                           int64_t offset) {
  return {.group_id = group,
          .topics = {{.topic_id = topic, .partitions = {{.committed_offset = offset}}}}};
}

Uuid Script::topic_id(const std::string& name) {
  const Node* node = cluster.best_informed();
  const TopicImage* topic = node == nullptr ? nullptr : node->image().topic(name);
  return topic == nullptr ? Uuid{} : topic->id;
}

}  // namespace kafka::sim
