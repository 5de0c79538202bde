// SaslHandshake: node/security/authenticator.h handles the requests that begin a login. A request
// that reaches this handler is unexpected: the listener has no SASL, or the client is logged in.
//
//   v1  tokens travel in SaslAuthenticate (KIP-152)
#include "protocol/api/17_sasl_handshake.h"

#include "broker/node/node.h"

namespace kafka {

void handle_sasl_handshake(Node& node, Request& request) {
  if (node.decode_or_close<SaslHandshakeRequest>(request)) {
    const auto code = static_cast<int16_t>(ErrorCode::IllegalSaslState);
    node.reply(request.reply_to, SaslHandshakeResponse{.error_code = code});
  }
}

}  // namespace kafka
