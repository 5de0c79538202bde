// DeleteShareGroupOffsets: a share group forgets topics, and share.auto.offset.reset applies to them
// again (KIP-932). NON_EMPTY_GROUP: it has members.
#include "protocol/api/92_delete_share_group_offsets.h"

#include "broker/handlers/group_client.h"
#include "broker/handlers/share_requests.h"

namespace kafka {

void handle_delete_share_group_offsets(Node& node, Request& request) {
  const auto message =
      decode_share_request<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(
          node, request);
  if (message) {
    node.run(node.groups().delete_share_offsets(*message, request.reply_to, node.now_ms(),
                                                named_topics_filter(Access(node, request))));
  }
}

}  // namespace kafka
