// CreateTopics: checks, places and creates topics; answers when they can be used.
//
// All topics of a request that pass their checks are created in one batch of the metadata log. The
// answer leaves after that batch is durable and this broker has opened the new logs, so a client
// that creates and then produces meets no error. (Apache Kafka answers when the controller has
// committed; its brokers follow a moment later, and clients retry.)
//
//   v2  throttled replies go out first        v5  number of partitions, replication factor and
//   v3  throttling by quota (KIP-599)             configuration in the answer (KIP-525); flexible
//   v4  -1 for default partitions and         v6  throttling error code (KIP-599)
//       replication factor (KIP-464)          v7  topic ids in the answer (KIP-516)
#include "protocol/api/19_create_topics.h"

#include <map>
#include <string_view>
#include <utility>

#include "broker/config/describe.h"
#include "broker/core/controller/controller.h"
#include "broker/handlers/decide_in_turns.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {
namespace {

using CreatableTopicResult = CreateTopicsResponse::CreatableTopicResult;

constexpr int16_t configs_since = 5;
constexpr int16_t strict_creation_since = 6;  // mutation_quota.h

ConfigMap overrides_of(const CreateTopicsRequest::CreatableTopic& topic) {
  ConfigMap overrides;
  for (const auto& config : topic.configs) {
    overrides[config.name] = config.value.value_or("");
  }
  return overrides;
}

// Unlike DescribeConfigs, this response also counts a setting in another unit, such as log.roll.hours.
ConfigSource source_at_creation(const ConfigEntry& entry, const BrokerConfig& broker) {
  for (const ConfigSynonym& synonym : topic_synonyms(entry.name)) {
    if (entry.source == ConfigSource::Default && broker.is_set(synonym.name)) {
      return broker.layers().find(synonym.name).source;
    }
  }
  return entry.source;
}

// Every configuration that a new topic has, and where it comes from.
void describe_created(const CreateTopicsRequest::CreatableTopic& topic, const BrokerConfig& broker,
                      CreatableTopicResult& result) {
  for (ConfigEntry& entry : describe_topic(overrides_of(topic), broker)) {
    auto& config = result.configs->emplace_back();
    config.config_source = static_cast<int8_t>(source_at_creation(entry, broker));
    config.name = std::move(entry.name);
    config.value = std::move(entry.value);
    config.read_only = entry.read_only;
    config.is_sensitive = entry.sensitive;
  }
}

void fail_created(CreateTopicsResponse& response, const Error& error) {
  for (CreatableTopicResult& result : response.topics) {
    CreatableTopicResult failed;
    failed.name = std::move(result.name);
    result = std::move(failed);
  }
  fail_all(response.topics, error);
}

Task answer_created(Node& node, ReplyTo to, Access access, CreateTopicsRequest message,
                    CreateTopicsResponse response) {
  std::map<std::string_view, const CreateTopicsRequest::CreatableTopic*> requested;
  for (const auto& topic : message.topics) {
    requested[topic.name] = &topic;
  }
  for (CreatableTopicResult& result : response.topics) {
    if (result.error_code == 0 && to.api_version >= configs_since) {
      co_await node.turns().pause();
      if (access.allows({AclOperation::DescribeConfigs, ResourceType::Topic, result.name})) {
        describe_created(*requested.at(result.name), node.config(), result);
      } else {
        result.topic_config_error_code = static_cast<int16_t>(ErrorCode::TopicAuthorizationFailed);
        result.num_partitions = -1;
        result.replication_factor = -1;
      }
    }
  }
  node.reply(to, response);
}

struct CreateTopics {
  using Request = CreateTopicsRequest;
  using Response = CreateTopicsResponse;
  using Entry = Request::CreatableTopic;
  static constexpr auto asked = &Request::topics;
  static constexpr auto answered = &Response::topics;

  static const std::string& name(const Entry& topic) { return topic.name; }
  static auto decide(const Controller& controller, const Request& request, int16_t) {
    return controller.decide_create_topics(request);
  }
  static CreatableTopicResult result_of(const Entry& topic) {
    CreatableTopicResult result;
    result.name = topic.name;
    return result;
  }
  static std::optional<CreatableTopicResult> denial(Node& /*node*/, const Access& access,
                                                    const Entry& topic) {
    if (access.allows(ResourceType::Cluster) || access.check(ResourceType::Topic, topic.name)) {
      return std::nullopt;
    }
    return CreatableTopicResult{
        .name = topic.name,
        .error_code = static_cast<int16_t>(ErrorCode::TopicAuthorizationFailed),
        .error_message = "Authorization failed."};
  }
  static void finish(Node& node, const ReplyTo& to, Access access, Request request,
                     Decision<Response> decision) {
    node.commit(std::move(decision.records),
                [&node, to, access = std::move(access), request = std::move(request),
                 response = std::move(decision.reply)](const Result<>& committed) mutable {
                  if (!committed) {
                    fail_created(response, committed.error());
                  }
                  node.in_turns(to, answer_created(node, to, access, std::move(request),
                                                   std::move(response)));
                });
  }
};

}  // namespace

void handle_create_topics(Node& node, Request& request) {
  auto message = node.decode_or_close<CreateTopicsRequest>(request);
  if (!message) {
    return;
  }
  const int32_t timeout_ms = message->timeout_ms;
  node.in_turns(request.reply_to,
                decide_entries<CreateTopics>(node, request.reply_to, std::move(*message),
                                             why_not_decided(node, request, timeout_ms),
                                             MutationQuota(node, request, strict_creation_since),
                                             Access(node, request)));
}

}  // namespace kafka
