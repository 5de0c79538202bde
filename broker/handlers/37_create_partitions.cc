// CreatePartitions: raises the number of partitions of topics (KIP-195). The answer leaves when the
// new partitions are durable in the metadata log and their logs are open.
//
//   v1  throttled replies go out first    v2  flexible    v3  throttling by quota (KIP-599)
#include "protocol/api/37_create_partitions.h"

#include <utility>

#include "broker/core/controller/controller.h"
#include "broker/handlers/decide_in_turns.h"
#include "broker/node/node.h"

namespace kafka {
namespace {

constexpr int16_t strict_enlargement_since = 3;  // mutation_quota.h

struct CreatePartitions {
  using Request = CreatePartitionsRequest;
  using Response = CreatePartitionsResponse;
  using Entry = Request::CreatePartitionsTopic;
  static constexpr auto asked = &Request::topics;
  static constexpr auto answered = &Response::results;

  static const std::string& name(const Entry& topic) { return topic.name; }
  static auto decide(const Controller& controller, const Request& request, int16_t) {
    return controller.decide_create_partitions(request);
  }
  static auto result_of(const Entry& topic) {
    return Response::CreatePartitionsTopicResult{topic.name, 0, std::nullopt};
  }
  static auto denial(Node& /*node*/, const Access& access, const Entry& topic) {
    auto denied = result_of(topic);
    denied.error_code = static_cast<int16_t>(ErrorCode::TopicAuthorizationFailed);
    return access.check(ResourceType::Topic, topic.name) ? std::nullopt : std::optional(denied);
  }
};

}  // namespace

void handle_create_partitions(Node& node, Request& request) {
  auto message = node.decode_or_close<CreatePartitionsRequest>(request);
  if (!message) {
    return;
  }
  const int32_t timeout_ms = message->timeout_ms;
  node.in_turns(
      request.reply_to,
      decide_entries<CreatePartitions>(
          node, request.reply_to, std::move(*message), why_not_decided(node, request, timeout_ms),
          MutationQuota(node, request, strict_enlargement_since), Access(node, request)));
}

}  // namespace kafka
