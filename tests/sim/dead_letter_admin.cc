#include "tests/sim/dead_letter_admin.h"

#include <algorithm>

#include "broker/core/controller/image.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "tests/sim/plan.h"
#include "tests/sim/share_history.h"

namespace kafka::sim {

SimDeadLetterAdmin::SimDeadLetterAdmin(World& world, Wire& wire, Machine machine,
                                       const std::vector<int32_t>& brokers)
    : SimClient(world, wire, machine, "admin of dead letters", brokers),
      replicas_(static_cast<int16_t>(std::min<size_t>(3, brokers.size()))) {}

void SimDeadLetterAdmin::start() {
  after(0, [this] { create_topic(); });
}

void SimDeadLetterAdmin::create_topic() {
  CreateTopicsRequest request;
  request.topics.push_back(
      {.name = dead_letter_topic, .num_partitions = 2, .replication_factor = replicas_});
  request.topics[0].configs.push_back({"errors.deadletterqueue.group.enable", "true"});
  // With a small limit, the letters of one range need several requests.
  request.topics[0].configs.push_back({"max.message.bytes", "2000"});
  ask<CreateTopicsRequest, CreateTopicsResponse>(
      some_broker(), request, [this](const Result<CreateTopicsResponse>& answer) {
        const ErrorCode error =
            answer ? ErrorCode{answer->topics.at(0).error_code} : answer.error().code;
        if (error == ErrorCode::None || error == ErrorCode::TopicAlreadyExists) {
          return configure_group();
        }
        if (error != ErrorCode::InvalidReplicationFactor && !is_retriable(error)) {
          unexpected_error("CreateTopics", error);
        }
        after(2 * retry_ms, [this] { create_topic(); });
      });
}

void SimDeadLetterAdmin::configure_group() {
  IncrementalAlterConfigsRequest request;
  request.resources.push_back({.resource_type = static_cast<int8_t>(ConfigResourceType::Group),
                               .resource_name = share_group_id});
  auto& configs = request.resources[0].configs;
  configs.push_back({.name = "errors.deadletterqueue.topic.name", .value = dead_letter_topic});
  configs.push_back({.name = "errors.deadletterqueue.copy.record.enable",
                     .value = world_.one_in(2) ? "true" : "false"});
  ask<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
      some_broker(), request, [this](const Result<IncrementalAlterConfigsResponse>& answer) {
        const ErrorCode error =
            answer ? ErrorCode{answer->responses.at(0).error_code} : answer.error().code;
        if (error == ErrorCode::InvalidConfig || error == ErrorCode::InvalidRequest) {
          unexpected_error("the group's dead-letter settings", error);
        }
        if (error != ErrorCode::None) {
          after(2 * retry_ms, [this] { configure_group(); });
        }
      });
}

}  // namespace kafka::sim
