// SaslHandshake: node/security/authenticator.h answers the ones that begin a login. What comes here is
// out of turn: the listener has no SASL, or the client is logged in.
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
