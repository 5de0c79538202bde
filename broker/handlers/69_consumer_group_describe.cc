// ConsumerGroupDescribe: state, epochs, members and assignments of consumer groups (KIP-848). A group of
// another kind is GROUP_ID_NOT_FOUND, as is one that nobody knows.
//
//   v1  whether each member speaks the consumer or still the classic protocol
#include "protocol/api/69_consumer_group_describe.h"

#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/handlers/authorization.h"
#include "broker/handlers/consumer_protocol_enabled.h"
#include "broker/node/node.h"
#include "broker/node/turns.h"

namespace kafka {

namespace {

Task describe_consumer_groups(Node& node, ReplyTo to, ConsumerGroupDescribeRequest message) {
  const bool enabled = consumer_protocol_enabled(node);
  ConsumerGroupDescribeResponse response;
  for (const std::string& group_id : message.group_ids) {
    co_await node.turns().pause();
    if (!enabled) {
      auto& refused = response.groups.emplace_back();
      refused.group_id = group_id;
      refused.error_code = static_cast<int16_t>(ErrorCode::UnsupportedVersion);
      continue;
    }
    auto& group = response.groups.emplace_back(node.groups().describe_as<ConsumerGroup>(group_id));
    if (message.include_authorized_operations && group.error_code == 0) {
      group.authorized_operations = group_operations;
    }
  }
  node.reply(to, response);
}

}  // namespace

void handle_consumer_group_describe(Node& node, Request& request) {
  if (auto message = node.decode_or_close<ConsumerGroupDescribeRequest>(request)) {
    node.in_turns(request.reply_to,
                  describe_consumer_groups(node, request.reply_to, std::move(*message)));
  }
}

}  // namespace kafka
