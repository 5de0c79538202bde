// Authenticator: lets no request of a SASL listener reach a handler before its client has logged in.
//
//   (ApiVersions) -> SaslHandshake -> SaslAuthenticate, once or twice -> any request
//                          ^                                                |
//                          +----- before connections.max.reauth.ms is over -+
//
// A session also ends when the token of its login expires.
// After SaslHandshake v0 the tokens are bare frames, and a failure has no answer. Any request out of
// turn closes the connection. A failure is answered late, which slows down the guessing of passwords.
// A second login must keep mechanism and user, and may come once a second (KIP-368).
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

  // False: the frame is an ordinary request, which its client may make.
  bool takes(Caller& connection, uint64_t sequence, std::span<uint8_t> frame);
  void on_disconnect(uint64_t connection_id) { sessions_.erase(connection_id); }

 private:
  struct Session {
    bool has_asked_versions = false;
    bool has_bare_tokens = false;
    std::optional<SaslServer> exchange;  // while it logs in
    std::string mechanism;               // of the last login; empty: there was none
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
