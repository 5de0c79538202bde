// CreateDelegationToken: a token with which others can authenticate as its owner until it expires
// (KIP-48). The answer holds its secret, which is told nobody else.
//
//   v1  throttled replies go out first    v2  flexible    v3  for another owner (KIP-373)
#include "broker/core/controller/delegation_tokens.h"
#include "broker/handlers/access.h"
#include "broker/handlers/token_requests.h"

namespace kafka {
namespace {

// `parties` has the token's owner and its requester.
Result<> check_token_creation(Node& node, const Request& request,
                              const CreateDelegationTokenRequest& message,
                              const CreateDelegationTokenResponse& parties) {
  if (!may_ask_for_tokens(*request.caller)) {
    return fail(ErrorCode::DelegationTokenRequestNotAllowed);
  }
  const std::string owner = parties.principal_type + ":" + parties.principal_name;
  if (owner != request.caller->principal) {
    TRY(Access(node, request).check(ResourceType::User, owner));
  }
  return request.caller->is_controller_listener ? Result<>()
                                                : DelegationTokens::check_renewers(message);
}

}  // namespace

void handle_create_delegation_token(Node& node, Request& request) {
  const auto message = node.decode_or_close<CreateDelegationTokenRequest>(request);
  if (!message) {
    return;
  }
  auto refusal = DelegationTokens::parties_of(*message, request.caller->principal);
  if (const auto allowed = check_token_creation(node, request, *message, refusal); !allowed) {
    refusal.error_code = static_cast<int16_t>(allowed.error().code);
    refusal.issue_timestamp_ms = no_token_timestamp;
    refusal.expiry_timestamp_ms = no_token_timestamp;
    refusal.max_timestamp_ms = no_token_timestamp;
    fit_requester_to_version(refusal, request);
    node.reply(request.reply_to, refusal);
    return;
  }
  if (!decides_on_tokens<CreateDelegationTokenResponse>(node, request)) {
    return;
  }
  auto outcome = DelegationTokens(node.controller().state(), node.config())
                     .create(*message, request.caller->principal, node.now_ms(), node.random());
  fit_requester_to_version(outcome.reply, request);
  reply_when_committed(node, request.reply_to,
                       Decision{std::move(outcome.records), std::move(outcome.reply)});
}

}  // namespace kafka
