// Authenticator: lets no request of a SASL listener reach a handler before its client has logged in.
//
//   (ApiVersions) -> SaslHandshake -> SaslAuthenticate, once or twice -> any request
//                          ^                                                |
//                          +----- before connections.max.reauth.ms is over -+
//
// A session also ends when the token of its login expires. After SaslHandshake v0, the tokens are
// frames without a header, and a failure gets no response. An unexpected request closes the
// connection. The response to a failure is delayed, which slows down password guessing. A
// re-authentication must keep the mechanism and the user, and is allowed once a second (KIP-368).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>

#include "broker/core/security/sasl_mechanisms.h"
#include "broker/io/server.h"
#include "broker/node/node.h"
#include "broker/node/security/token_logins.h"

namespace kafka {

class Authenticator {
 public:
  Authenticator(Node& node, Server& server) : node_(node), server_(server) {}

  // Returns true if the authenticator has consumed the frame, or false if the frame is an ordinary
  // request that may go to its handler.
  bool takes(Caller& connection, uint64_t sequence, std::span<uint8_t> frame);
  void on_disconnect(uint64_t connection_id) { sessions_.erase(connection_id); }

 private:
  struct Session {
    bool has_asked_versions = false;
    bool has_bare_tokens = false;
    std::optional<SaslServer> exchange;  // Set while a login is in progress.
    // The mechanism of the last successful login, or empty before the first.
    std::string mechanism;
    int64_t expires_ms = INT64_MAX;
    int64_t next_login_ms = 0;
  };
  struct Turn {
    Caller& caller;
    const ListenerSecurity& security;
    Session& session;
    ReplyTo to;
  };

  bool takes_when_logged_in(const Turn& turn, const Request& request);
  bool takes_before_login(const Turn& turn, const Request& request);
  void on_handshake(const Turn& turn, const Request& request);
  void on_token(const Turn& turn, std::string_view token);
  int64_t begin_session(const Turn& turn);
  Result<std::string> evaluate(const Turn& turn, std::string_view token);
  void refuse(const Turn& turn, const std::string& reason, std::function<void()> answer);

  Node& node_;
  Server& server_;
  TokenLogins token_logins_;
  std::unordered_map<uint64_t, Session> sessions_;
};

}  // namespace kafka
