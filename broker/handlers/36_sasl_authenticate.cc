// SaslAuthenticate: node/security/authenticator.h handles the requests of a login. A request that
// reaches this handler is unexpected: the listener has no SASL, or the client is logged in.
//
//   v1  the session's lifetime (KIP-368)    v2  flexible
#include "protocol/api/36_sasl_authenticate.h"

#include "broker/node/node.h"

namespace kafka {

void handle_sasl_authenticate(Node& node, Request& request) {
  if (node.decode_or_close<SaslAuthenticateRequest>(request)) {
    SaslAuthenticateResponse response;
    response.error_code = static_cast<int16_t>(ErrorCode::IllegalSaslState);
    response.error_message = "SaslAuthenticate request received after successful authentication";
    node.reply(request.reply_to, response);
  }
}

}  // namespace kafka
