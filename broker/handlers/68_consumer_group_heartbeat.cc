// ConsumerGroupHeartbeat: the one request that keeps a member in a consumer group (KIP-848). The
// member joins with epoch 0, leaves with -1 (a static member that will return: -2), and sends its
// epoch in between. Null fields did not change since its last heartbeat. The answer names the
// partitions that it may read now, if they changed (notes/groups.md).
//
// FENCED_MEMBER_EPOCH and UNKNOWN_MEMBER_ID mean: give up all partitions and rejoin. Without
// group.version=1 or "consumer" in group.coordinator.rebalance.protocols: UNSUPPORTED_VERSION.
//
//   v1  subscription by regular expression: INVALID_REGULAR_EXPRESSION; members make their own ids
#include "protocol/api/68_consumer_group_heartbeat.h"

#include <utility>

#include "broker/handlers/consumer_protocol_enabled.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/refusal.h"
#include "broker/node/node.h"

namespace kafka {

void handle_consumer_group_heartbeat(Node& node, Request& request) {
  auto message = node.decode_or_close<ConsumerGroupHeartbeatRequest>(request);
  if (!message) {
    return;
  }
  if (!consumer_protocol_enabled(node)) {
    ConsumerGroupHeartbeatResponse response;
    response.error_code = static_cast<int16_t>(ErrorCode::UnsupportedVersion);
    return node.reply(request.reply_to, response);
  }
  const Access access(node, request);
  if (message->subscribed_topic_names && !access.check_topics(*message->subscribed_topic_names)) {
    refuse_request(node, request, {ErrorCode::TopicAuthorizationFailed});
    return;
  }
  node.run(node.groups().consumer_heartbeat(std::move(*message),
                                            group_client(request, described_topics_filter(access)),
                                            request.reply_to, node.now_ms()));
}

}  // namespace kafka
