// ShareGroupDescribe: state, epochs, members and assignments of share groups (KIP-932).
#include "protocol/api/77_share_group_describe.h"

#include <utility>

#include "broker/handlers/describe_kind.h"
#include "broker/handlers/share_requests.h"

namespace kafka {

void handle_share_group_describe(Node& node, Request& request) {
  if (auto message = node.decode_or_close<ShareGroupDescribeRequest>(request)) {
    node.in_turns(request.reply_to,
                  describe_kind<ShareGroup, ShareGroupDescribeResponse>(
                      node, request.reply_to, Access(node, request), std::move(*message),
                      check_share_groups_enabled(node).has_value()));
  }
}

}  // namespace kafka
