// StreamsGroupHeartbeat: all that a stream thread says to its streams group (KIP-1071). It joins with
// epoch 0 and its topology, leaves with -1, and sends its epoch in between. Fields that are null did not
// change. The response has its tasks if they changed, and statuses that say why it has none yet
// (notes/streams_groups.md). The broker creates the topology's internal topics.
//
// A static member leaves with -2, and keeps its tasks.
//
// Without streams.version=1 or "streams" in group.coordinator.rebalance.protocols: UNSUPPORTED_VERSION.
//
//   v1  a 64-bit acceptable recovery lag; MISSING_CLIENT_TAGS. This broker never asks for a topology's
//       description (KIP-1331)
#include "protocol/api/88_streams_group_heartbeat.h"

#include "broker/handlers/group_client.h"
#include "broker/handlers/refusal.h"
#include "broker/handlers/streams_protocol_enabled.h"
#include "broker/handlers/streams_topics.h"
#include "broker/node/node.h"

namespace kafka {

namespace {

TopicFilter creatable_topics_filter(Access access) {
  if (!access.is_restricted()) {
    return {};
  }
  return [access = std::move(access)](std::string_view topic) {
    return access.allows({AclOperation::Create, ResourceType::Cluster, cluster_resource_name}) ||
           access.check({AclOperation::Create, ResourceType::Topic, topic}).has_value();
  };
}

}  // namespace

void handle_streams_group_heartbeat(Node& node, Request& request) {
  const auto message = node.decode_or_close<StreamsGroupHeartbeatRequest>(request);
  if (!message) {
    return;
  }
  if (!streams_protocol_enabled(node)) {
    StreamsGroupHeartbeatResponse response;
    response.error_code = static_cast<int16_t>(ErrorCode::UnsupportedVersion);
    return node.reply(request.reply_to, response);
  }
  if (message->topology &&
      !Access(node, request).check_topics(topics_in(message->topology->subtopologies))) {
    refuse_request(node, request, {ErrorCode::TopicAuthorizationFailed});
    return;
  }
  node.run(node.groups().streams_heartbeat(
      *message, group_client(request, creatable_topics_filter(Access(node, request))),
      request.reply_to, node.now_ms()));
}

}  // namespace kafka
