// ElectLeaders: gives partitions their preferred leader (the first replica) back, or, as an unclean
// election, any leader to those that have none (KIP-183, KIP-460). Without a list of partitions all
// are meant, and those that need no election are left out of the answer.
//
//   v0  preferred elections only    v1  election type, a top-level error    v2  flexible
#include "protocol/api/43_elect_leaders.h"

#include <fmt/format.h>

#include "broker/handlers/decide_in_turns.h"
#include "broker/handlers/error_responses.h"

namespace kafka {

namespace {

struct ElectLeaders {
  using Request = ElectLeadersRequest;
  using Response = ElectLeadersResponse;
  using Topic = Request::TopicPartitions;
  static constexpr auto answered = &Response::replica_election_results;

  static auto* asked(Request& request) {
    return request.topic_partitions ? &*request.topic_partitions : nullptr;
  }
  static const std::string& name(const Topic& topic) { return topic.topic; }
  static auto decide(const Controller& controller, const Request& request) {
    return controller.decide_elect_leaders(request);
  }
  static Response refuse(const Request& request, int16_t version, const Error& why) {
    return error_response<Response>(request, version, why);
  }
};

}  // namespace

void handle_elect_leaders(Node& node, Request& request) {
  auto message = node.decode_or_close<ElectLeadersRequest>(request);
  if (!message) {
    return;
  }
  std::optional<Error> refusal = why_not_decided(node, request, message->timeout_ms);
  if (!refusal && message->election_type != 0 && message->election_type != 1) {
    refusal = Error{ErrorCode::InvalidRequest,
                    fmt::format("Unknown election type {}", message->election_type)};
  }
  node.in_turns(request.reply_to,
                decide_partitions<ElectLeaders>(node, request.reply_to, std::move(*message),
                                                std::move(refusal)));
}

}  // namespace kafka
