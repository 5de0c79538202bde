// AlterPartitionReassignments: moves replicas of partitions to other brokers, or takes a running
// move back (replicas: null) (KIP-455). The answer says that the move is written down, not that the
// data has moved; ListPartitionReassignments tells what still runs.
//
//   v1  may refuse changes of the replication factor (KIP-1005)
#include "protocol/api/45_alter_partition_reassignments.h"

#include "broker/handlers/decide_in_turns.h"
#include "broker/handlers/error_responses.h"

namespace kafka {

namespace {

struct Reassign {
  using Request = AlterPartitionReassignmentsRequest;
  using Response = AlterPartitionReassignmentsResponse;
  using Topic = Request::ReassignableTopic;
  static constexpr auto answered = &Response::responses;

  static auto* asked(Request& request) { return &request.topics; }
  static const std::string& name(const Topic& topic) { return topic.name; }
  static auto decide(const Controller& controller, const Request& request) {
    return controller.decide_reassign_partitions(request);
  }
  static Response refuse(const Request& request, int16_t version, const Error& why) {
    auto response = error_response<Response>(request, version, why);
    response.allow_replication_factor_change = request.allow_replication_factor_change;
    return response;
  }
};

}  // namespace

void handle_alter_partition_reassignments(Node& node, Request& request) {
  auto message = node.decode_or_close<AlterPartitionReassignmentsRequest>(request);
  if (!message) {
    return;
  }
  const int32_t timeout_ms = message->timeout_ms;
  node.in_turns(request.reply_to,
                decide_partitions<Reassign>(node, request.reply_to, std::move(*message),
                                            why_not_decided(node, request, timeout_ms)));
}

}  // namespace kafka
