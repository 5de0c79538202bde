// ConsumerGroupDescribe: state, epochs, members and assignments of consumer groups (KIP-848). A group of
// another kind is GROUP_ID_NOT_FOUND, as is one that nobody knows.
//
//   v1  whether each member speaks the consumer or still the classic protocol
#include "protocol/api/69_consumer_group_describe.h"

#include <utility>

#include "broker/handlers/consumer_protocol_enabled.h"
#include "broker/handlers/describe_kind.h"

namespace kafka {

void handle_consumer_group_describe(Node& node, Request& request) {
  if (auto message = node.decode_or_close<ConsumerGroupDescribeRequest>(request)) {
    node.in_turns(request.reply_to, describe_kind<ConsumerGroup, ConsumerGroupDescribeResponse>(
                                        node, request.reply_to, Access(node, request),
                                        std::move(*message), consumer_protocol_enabled(node)));
  }
}

}  // namespace kafka
