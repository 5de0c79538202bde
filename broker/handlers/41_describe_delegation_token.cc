// DescribeDelegationToken: the tokens of owners, or all of them (KIP-48).
//
//   v1  throttled replies go out first    v2  flexible    v3  who asked for the token (KIP-373)
#include "broker/core/controller/delegation_tokens.h"
#include "broker/handlers/access.h"
#include "broker/handlers/token_requests.h"

namespace kafka {

void handle_describe_delegation_token(Node& node, Request& request) {
  const auto message = node.decode_or_close<DescribeDelegationTokenRequest>(request);
  if (!message || !tokens_allowed<DescribeDelegationTokenResponse>(node, request)) {
    return;
  }
  const Access access(node, request);
  const auto may_see = [&](const DelegationTokenRecord& token) {
    return DelegationTokens::is_party(token, request.caller->principal) ||
           access.allows(ResourceType::DelegationToken, token.token_id) ||
           access.allows(ResourceType::User, token.owner);
  };
  auto response = DelegationTokens(node.image(), node.config()).describe(*message, may_see);
  for (auto& token : response.tokens) {
    fit_requester_to_version(token, request);
  }
  node.reply(request.reply_to, response);
}

}  // namespace kafka
