// RenewDelegationToken: puts off the expiry of a token, never past the end of its life (KIP-48).
// Its owner and its renewers may.
//
//   v1  throttled replies go out first    v2  flexible
#include "broker/core/controller/delegation_tokens.h"
#include "broker/handlers/token_requests.h"

namespace kafka {

void handle_renew_delegation_token(Node& node, Request& request) {
  const auto message = node.decode_or_close<RenewDelegationTokenRequest>(request);
  if (!message || !tokens_allowed<RenewDelegationTokenResponse>(node, request) ||
      !decides_on_tokens<RenewDelegationTokenResponse>(node, request)) {
    return;
  }
  auto outcome = DelegationTokens(node.controller().state(), node.config())
                     .renew(*message, request.caller->principal, node.now_ms());
  reply_when_committed(node, request.reply_to,
                       Decision{std::move(outcome.records), std::move(outcome.reply)});
}

}  // namespace kafka
