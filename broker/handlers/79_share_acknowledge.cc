// ShareAcknowledge: a member of a share group accepts, releases or rejects records that it has acquired
// (KIP-932). The answer leaves when the share coordinator has stored that. With session epoch -1 the
// member also closes its session, and the broker releases its other records.
//
// INVALID_RECORD_STATE: the member no longer holds a record. Then none of that partition's
// acknowledgements counts.
//
//   v2  renewing a lock (KIP-1222)
#include "protocol/api/79_share_acknowledge.h"

#include <utility>

#include "broker/handlers/share_requests.h"
#include "broker/node/scheduling/answers.h"

namespace kafka {

namespace {

Task acknowledge_all(Node& node, ReplyTo to, Access access, ShareMemberKey member,
                     Acknowledgements all, bool may_renew, bool closes) {
  Answers<Result<>> outcomes;
  for (const auto& of_partition : all) {
    co_await node.turns().pause();
    acknowledge(node, access, member, of_partition, may_renew, outcomes.expect());
  }
  if (closes) {
    close_share_session(node, member);
  }
  co_await outcomes.all(node.turns());
  ShareAcknowledgeResponse response;
  if (to.api_version >= 2) {
    response.acquisition_lock_timeout_ms =
        node.share_partitions().settings_of(member.group_id).lock_duration_ms;
  }
  for (const auto& of_partition : all) {
    using Data = ShareAcknowledgeResponse::PartitionData;
    const Result<>& outcome = outcomes.next();
    add_share_partition(node, to, of_partition.first,
                        outcome ? Data() : response_with<Data>(explained(outcome.error())),
                        !outcome && outcome.error().code == ErrorCode::NotLeaderOrFollower,
                        response);
  }
  node.reply(to, response);
}

Result<> begin_acknowledging(Node& node, const Request& request, ShareAcknowledgeRequest& message) {
  const ReplyTo& to = request.reply_to;
  auto member = TRY(share_member_of(message.group_id, message.member_id));
  auto all = TRY(take_acknowledgements(message.topics));
  TRY(node.share_partitions().sessions().advance(member, message.share_session_epoch));
  node.in_turns(to, acknowledge_all(node, to, Access(node, request), std::move(member),
                                    std::move(all), message.is_renew_ack,
                                    message.share_session_epoch == closing_share_epoch));
  return {};
}

}  // namespace

void handle_share_acknowledge(Node& node, Request& request) {
  using Response = ShareAcknowledgeResponse;
  if (auto message = decode_share_request<ShareAcknowledgeRequest, Response>(node, request)) {
    if (const Result<> begun = begin_acknowledging(node, request, *message); !begun) {
      node.reply(request.reply_to, response_with<Response>(explained(begun.error())));
    }
  }
}

}  // namespace kafka
