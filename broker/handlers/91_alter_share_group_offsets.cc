// AlterShareGroupOffsets: moves the start offsets of a share group, which forgets all delivery counts in
// these partitions (KIP-932). It creates the group if there is none. NON_EMPTY_GROUP: it has members.
#include "protocol/api/91_alter_share_group_offsets.h"

#include "broker/handlers/group_client.h"
#include "broker/handlers/share_requests.h"

namespace kafka {

void handle_alter_share_group_offsets(Node& node, Request& request) {
  const auto message =
      decode_share_request<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(node,
                                                                                          request);
  if (message) {
    node.run(node.groups().alter_share_offsets(
        *message, group_client(request, named_topics_filter(Access(node, request))),
        request.reply_to, node.now_ms()));
  }
}

}  // namespace kafka
