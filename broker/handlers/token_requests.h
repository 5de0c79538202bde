// What the requests about delegation tokens have in common: a token speaks for somebody, so only
// somebody who is known may ask for one. An anonymous client, and one that has logged in with a
// token, gets DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.
//
// A broker checks that before it forwards a request: Apache Kafka's controller relies on it.
#pragma once

#include "broker/handlers/58_envelope.h"
#include "broker/handlers/authorization.h"
#include "broker/handlers/controller_decision.h"

namespace kafka {

inline constexpr int64_t no_token_timestamp = -1;

// False after answering that it may not.
template <class Response>
bool tokens_allowed(Node& node, const Request& request) {
  if (may_ask_for_tokens(*request.caller)) {
    return true;
  }
  auto response = failed_response<Response>({ErrorCode::DelegationTokenRequestNotAllowed, {}});
  if constexpr (requires { response.expiry_timestamp_ms; }) {
    response.expiry_timestamp_ms = no_token_timestamp;
  }
  node.reply(request.reply_to, response);
  return false;
}

// False after passing the request on to the active controller, or answering that there is none.
template <class Response>
bool decides_on_tokens(Node& node, const Request& request) {
  if (request.caller->is_controller_listener) {
    return decides_here<Response>(node, request);
  }
  forward_to_controller(node, request, [](Node& here, Request& unanswered) {
    here.reply(unanswered.reply_to, failed_response<Response>(no_decision_here(unanswered)));
  });
  return false;
}

// Before version 3, an answer has no place for who asked for the token.
void fit_requester_to_version(auto& token, const Request& request) {
  constexpr int16_t requester_since = 3;
  if (request.version() < requester_since) {
    token.token_requester_principal_type.clear();
    token.token_requester_principal_name.clear();
  }
}

}  // namespace kafka
