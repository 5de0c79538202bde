// DeleteTopics: by name or by id. The answer leaves when the removal is durable; the logs have
// their -delete names by then, and go after log.segment.delete.delay.ms.
//
//   v1  throttled replies go out first    v4  flexible
//   v2  throttling by quota               v5  error messages (KIP-599)
//   v3  TOPIC_DELETION_DISABLED           v6  topic ids (KIP-516)
#include "protocol/api/20_delete_topics.h"

#include <tuple>
#include <utility>

#include "broker/core/controller/controller.h"
#include "broker/handlers/decide_in_turns.h"
#include "broker/node/node.h"

namespace kafka {
namespace {

constexpr int16_t strict_deletion_since = 5;  // mutation_quota.h

struct DeleteTopics {
  using Request = DeleteTopicsRequest;
  using Response = DeleteTopicsResponse;
  using Entry = Request::DeleteTopicState;
  static constexpr auto asked = &Request::topics;
  static constexpr auto answered = &Response::responses;

  static auto name(const Entry& topic) { return std::tie(topic.name, topic.topic_id); }
  static auto decide(const Controller& controller, const Request& request, int16_t version) {
    return controller.decide_delete_topics(request, version);
  }
  static auto result_of(const Entry& topic) {
    return Response::DeletableTopicResult{topic.name, topic.topic_id, 0, std::nullopt};
  }
  // A client that may describe the topic learns its name, or that there is none.
  static std::optional<Response::DeletableTopicResult> denial(Node& node, const Access& access,
                                                              const Entry& topic) {
    const MetadataImage& state = node.controller().state();
    const TopicImage* found = topic.name ? state.topic(*topic.name) : state.topic(topic.topic_id);
    if (access.allows(ResourceType::Cluster) || (!topic.name && found == nullptr)) {
      return std::nullopt;
    }
    const std::string& topic_name = topic.name ? *topic.name : found->name;
    const Action describing{AclOperation::Describe, ResourceType::Topic, topic_name};
    if (access.check(ResourceType::Topic, topic_name) &&
        (!topic.name || access.check(describing))) {
      return std::nullopt;
    }
    const bool may_describe = access.allows(describing);
    const ErrorCode code = may_describe && found == nullptr ? ErrorCode::UnknownTopicOrPartition
                                                            : ErrorCode::TopicAuthorizationFailed;
    return Response::DeletableTopicResult{may_describe ? topic_name : topic.name, topic.topic_id,
                                          static_cast<int16_t>(code), std::string(describe(code))};
  }
};

}  // namespace

void handle_delete_topics(Node& node, Request& request) {
  auto message = node.decode_or_close<DeleteTopicsRequest>(request);
  if (!message) {
    return;
  }
  message->topics.reserve(message->topics.size() + message->topic_names.size());
  for (std::string& name : message->topic_names) {  // v1-5
    message->topics.emplace_back().name = std::move(name);
  }
  message->topic_names.clear();
  const int32_t timeout_ms = message->timeout_ms;
  node.in_turns(request.reply_to,
                decide_entries<DeleteTopics>(node, request.reply_to, std::move(*message),
                                             why_not_decided(node, request, timeout_ms),
                                             MutationQuota(node, request, strict_deletion_since),
                                             Access(node, request)));
}

}  // namespace kafka
