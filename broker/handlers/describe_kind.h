// What the Describe API of every HeartbeatGroup does. A group of another kind is GROUP_ID_NOT_FOUND.
#pragma once

#include <string>

#include "broker/core/group/coordinator.h"
#include "broker/handlers/authorization.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

template <HeartbeatGroup Kind, class Response>
Task describe_kind(Node& node, ReplyTo to, auto message, bool enabled) {
  Response response;
  for (const std::string& group_id : message.group_ids) {
    co_await node.turns().pause();
    if (!enabled || group_id.empty()) {
      auto& refused = response.groups.emplace_back();
      refused.group_id = group_id;
      refused.error_code =
          static_cast<int16_t>(enabled ? ErrorCode::InvalidGroupId : ErrorCode::UnsupportedVersion);
      continue;
    }
    auto& group = response.groups.emplace_back(node.groups().describe_as<Kind>(group_id));
    if (message.include_authorized_operations && group.error_code == 0) {
      group.authorized_operations = group_operations;
    }
  }
  node.reply(to, response);
}

}  // namespace kafka
