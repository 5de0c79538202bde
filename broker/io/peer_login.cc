// PeerConnection: the SASL login, after ApiVersions and again before the session expires (KIP-368);
// and what the log says when a login or TLS fails.
#include <fmt/format.h>

#include <cerrno>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/io/peer_connection.h"
#include "broker/io/peers.h"
#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "protocol/record_batch.h"

namespace kafka {

void PeerConnection::log_in() {
  const SaslClient::Login& login = security().login.value();
  state_ = State::Handshake;
  sasl_.emplace(login, new_sasl_nonce());
  const auto done = [this,
                     mechanism = login.mechanism](const Result<SaslHandshakeResponse>& answer) {
    if (answer && answer->error_code != 0) {
      refuse_peer(fmt::format("{} does not take the SASL mechanism {}: {}", shown(), mechanism,
                              name(ErrorCode{answer->error_code})));
    } else if (answer) {
      send_token(sasl_->first_token());
    }
  };
  send_own(call_of<SaslHandshakeRequest, SaslHandshakeResponse>({login.mechanism}, done),
           SaslHandshakeRequest::max_version);
}

void PeerConnection::send_token(const std::string& token) {
  const auto done = [this](const Result<SaslAuthenticateResponse>& answer) {
    if (!answer) {
      return;  // the connection is closed
    }
    const auto next = answer->error_code == 0
                          ? sasl_->answer(text_of(answer->auth_bytes))
                          : fail(ErrorCode{answer->error_code}, answer->error_message.value_or(""));
    if (!next) {
      refuse_peer(
          fmt::format("The login to {} failed: {}. Check username and password in the JAAS "
                      "configuration",
                      shown(), next.error().message));
    } else if (*next) {
      send_token(**next);
    } else {
      const int64_t lifetime_ms = answer->session_lifetime_ms;
      login_due_ms_ = lifetime_ms > 0 ? peers_.now_ms_ + lifetime_ms / 10 * 8 : INT64_MAX;
      become_ready();
    }
  };
  const SaslAuthenticateRequest request{Bytes(token.begin(), token.end())};
  send_own(call_of<SaslAuthenticateRequest, SaslAuthenticateResponse>(request, done),
           SaslAuthenticateRequest::max_version);
}

// A node that is down is routine. One that refuses is a mistake, which the log names once.
void PeerConnection::refuse_peer(const std::string& why) {
  if (std::exchange(last_refusal_, why) != why) {
    log_error(client_logger, "{}", why);
  }
  lose(why);
}

void PeerConnection::lose_stream(std::string_view doing) {
  const bool is_of_tls = errno == EPROTO;
  const std::string cause = stream_->failure();
  const std::string why = fmt::format("{} {} failed: {}", doing, shown(), cause);
  is_of_tls ? refuse_peer(why) : lose(why);
}

}  // namespace kafka
