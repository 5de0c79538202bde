#include "broker/node/metadata/auto_create.h"

#include "broker/base/types.h"
#include "broker/core/group/coordinator.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/rpc/on_behalf.h"

namespace kafka {
namespace {

constexpr std::string_view logger = "kafka.server.AutoTopicCreationManager";

using CreatableTopic = CreateTopicsRequest::CreatableTopic;

void set(CreatableTopic& topic, std::string name, std::string value) {
  topic.configs.push_back({std::move(name), std::move(value)});
}

// What the controller made of it: a topic that is there already is as good as a new one.
Result<> outcome_of(const std::string& name, const Result<CreateTopicsResponse>& answer) {
  if (!answer) {
    return std::unexpected(answer.error());
  }
  if (answer->topics.empty()) {
    return fail(ErrorCode::UnknownServerError, "the controller returned no result for the topic");
  }
  const auto& result = answer->topics.front();
  const ErrorCode error{result.error_code};
  if (error != ErrorCode::None && error != ErrorCode::TopicAlreadyExists) {
    return fail(error, result.error_message.value_or(""));
  }
  if (error == ErrorCode::None) {
    log_info(logger, "Topic {} was created on demand", name);
  }
  return {};
}

// `client` is null for a topic that the broker itself needs.
void create_on_demand(Node& node, const Caller* client, const CreatableTopic& topic,
                      std::function<void(Result<>)> done) {
  const std::string& name = topic.name;
  const auto [waiting, is_first] = node.topics_on_demand().try_emplace(name);
  if (done) {
    waiting->second.push_back(std::move(done));
  }
  if (!is_first) {
    return;
  }
  CreateTopicsRequest request;
  request.timeout_ms = node.config().request_timeout_ms;
  request.topics.push_back(topic);
  to_controller_on_behalf<CreateTopicsRequest, CreateTopicsResponse>(
      node, client, request,
      [&node, name](const Result<CreateTopicsResponse>& answer) {
        const Result<> outcome = outcome_of(name, answer);
        if (!outcome) {
          log_warn(logger, "Topic {} cannot be created on demand: {} {}", name,
                   kafka::name(outcome.error().code), outcome.error().message);
        }
        const auto asked = node.topics_on_demand().extract(name);
        for (const auto& tell : asked.mapped()) {
          tell(outcome);
        }
      },
      request.timeout_ms);
}

}  // namespace

CreatableTopic auto_created_topic(const std::string& name, const BrokerConfig& config) {
  CreatableTopic topic;
  topic.name = name;
  // With -1, the controller's value counts.
  topic.num_partitions = config.is_set("num.partitions") ? config.num_partitions : -1;
  topic.replication_factor = static_cast<int16_t>(
      config.is_set("default.replication.factor") ? config.default_replication_factor : -1);
  if (name == offsets_topic) {
    topic.num_partitions = config.offsets_topic_num_partitions;
    topic.replication_factor = static_cast<int16_t>(config.offsets_topic_replication_factor);
    set(topic, "compression.type", "producer");
    set(topic, "cleanup.policy", "compact");
    set(topic, "segment.bytes", std::to_string(config.offsets_topic_segment_bytes));
  } else if (name == transactions_topic) {
    topic.num_partitions = config.transaction_state_log_num_partitions;
    topic.replication_factor =
        static_cast<int16_t>(config.transaction_state_log_replication_factor);
    set(topic, "compression.type", "uncompressed");
    set(topic, "cleanup.policy", "compact");
    set(topic, "min.insync.replicas", std::to_string(config.transaction_state_log_min_isr));
    set(topic, "segment.bytes", std::to_string(config.transaction_state_log_segment_bytes));
    set(topic, "unclean.leader.election.enable", "false");
  } else if (name == share_state_topic) {
    topic.num_partitions = config.share_coordinator_state_topic_num_partitions;
    topic.replication_factor =
        static_cast<int16_t>(config.share_coordinator_state_topic_replication_factor);
    set(topic, "compression.type", "producer");
    set(topic, "cleanup.policy", "delete");
    set(topic, "min.insync.replicas", std::to_string(config.share_coordinator_state_topic_min_isr));
    set(topic, "segment.bytes", std::to_string(config.share_coordinator_state_topic_segment_bytes));
    set(topic, "retention.ms", "-1");
  }
  return topic;
}

void auto_create_topic(Node& node, const std::string& name, std::function<void(Result<>)> done) {
  create_on_demand(node, nullptr, auto_created_topic(name, node.config()), std::move(done));
}

void auto_create_described_topic(Node& node, const CreatableTopic& topic,
                                 std::function<void(Result<>)> done) {
  create_on_demand(node, nullptr, topic, std::move(done));
}

void create_internal_topics(Node& node, const std::vector<InternalTopic>& topics) {
  for (const InternalTopic& wanted : topics) {
    const std::string& name = wanted.topic.name;
    const Caller* client = node.connection(wanted.asked_by);
    if (node.topics_on_demand().size() >= topics_on_demand_max ||
        node.topics_on_demand().contains(name) ||
        (client == nullptr && node.authorizer() != nullptr)) {
      continue;
    }
    create_on_demand(node, client, wanted.topic,
                     [&node, name, group = wanted.group_id](Result<> outcome) {
                       if (!outcome) {
                         node.groups().topic_creation_failed(group, name, outcome.error().message,
                                                             node.now_ms());
                       }
                     });
  }
}

void auto_create_topics(Node& node, const Caller* client, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (node.topics_on_demand().size() >= topics_on_demand_max) {
      return;
    }
    create_on_demand(node, is_internal_topic(name) ? nullptr : client,
                     auto_created_topic(name, node.config()), {});
  }
}

}  // namespace kafka
