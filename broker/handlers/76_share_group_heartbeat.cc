// ShareGroupHeartbeat: a member of a share group joins with epoch 0, leaves with -1, and sends its epoch
// in between (KIP-932). The answer names the partitions to fetch from, if they changed.
#include "protocol/api/76_share_group_heartbeat.h"

#include "broker/handlers/group_client.h"
#include "broker/handlers/refusal.h"
#include "broker/handlers/share_requests.h"

namespace kafka {

void handle_share_group_heartbeat(Node& node, Request& request) {
  const auto message =
      decode_share_request<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(node, request);
  if (!message) {
    return;
  }
  if (message->subscribed_topic_names &&
      !Access(node, request).check_topics(*message->subscribed_topic_names)) {
    refuse_request(node, request, {ErrorCode::TopicAuthorizationFailed});
    return;
  }
  node.run(node.groups().share_heartbeat(*message, group_client(request), request.reply_to,
                                         node.now_ms()));
}

}  // namespace kafka
