// DescribeGroups: state, members and assignments of classic groups. What the assignor said about
// members is shown of stable groups only: in a rebalance the parts do not belong together.
//
//   v3  authorized operations (KIP-430)    v4  group.instance.id    v5  flexible
//   v6  GROUP_ID_NOT_FOUND with a message; before, an unknown group was a Dead one (KIP-1043)
#include "protocol/api/15_describe_groups.h"

#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

Task describe_groups(Node& node, ReplyTo to, Access access, DescribeGroupsRequest message) {
  DescribeGroupsResponse response;
  for (const std::string& group_id : message.groups) {
    co_await node.turns().pause();
    if (const Result<> allowed = access.check(ResourceType::Group, group_id); !allowed) {
      response.groups.push_back(
          {.error_code = static_cast<int16_t>(allowed.error().code), .group_id = group_id});
      continue;
    }
    auto& group = response.groups.emplace_back(node.groups().describe(group_id, to.api_version));
    if (message.include_authorized_operations && group.error_code == 0) {
      group.authorized_operations = access.operations_on(ResourceType::Group, group_id);
    }
  }
  node.reply(to, response);
}

}  // namespace

void handle_describe_groups(Node& node, Request& request) {
  if (auto message = node.decode_or_close<DescribeGroupsRequest>(request)) {
    node.in_turns(request.reply_to, describe_groups(node, request.reply_to, Access(node, request),
                                                    std::move(*message)));
  }
}

}  // namespace kafka
