// StreamsGroupDescribe: state, epochs, topology, members and tasks of streams groups (KIP-1071). Once
// the topology is ready, its internal topics have the partitions that the broker derived.
//
//   v1  the assignor's name; the topology's description is always NOT_STORED (KIP-1331)
#include "protocol/api/89_streams_group_describe.h"

#include <utility>

#include "broker/handlers/describe_kind.h"
#include "broker/handlers/streams_protocol_enabled.h"

namespace kafka {

void handle_streams_group_describe(Node& node, Request& request) {
  if (auto message = node.decode_or_close<StreamsGroupDescribeRequest>(request)) {
    node.in_turns(request.reply_to, describe_kind<StreamsGroup, StreamsGroupDescribeResponse>(
                                        node, request.reply_to, Access(node, request),
                                        std::move(*message), streams_protocol_enabled(node)));
  }
}

}  // namespace kafka
