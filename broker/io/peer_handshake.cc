// PeerConnection: sends ApiVersions and performs the SASL login, which it repeats before the
// session expires (KIP-368). It also logs why a login or TLS has failed.
#include <fmt/format.h>

#include <cerrno>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/base/versions.h"
#include "broker/io/log_format.h"
#include "broker/io/peer_connection.h"
#include "broker/io/peers.h"
#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

constexpr int16_t api_versions_version = 4;
constexpr int64_t handshake_call_ms_max = 10'000;

}  // namespace

void PeerConnection::on_connected() {
  peers_.timers_.cancel(setup_timer_);
  setup_timeout_ms_ = 0;
  state_ = State::Handshake;
  reader_ = FrameReader(answer_bytes_max);
  outbox_ = Outbox();
  blocked_ = false;
  PeerCall call;
  call.key = ApiKey::ApiVersions;
  call.encode = [](int16_t version, Writer& out) {
    ApiVersionsRequest request;
    request.client_software_name = "kraftlab";
    request.client_software_version = kraftlab_version;
    return kafka::encode(request, version, out);
  };
  call.done = [this](const Result<PeerAnswer>& answer) { return on_versions(answer->body); };
  send_own(std::move(call), api_versions_version);
  watch_->await_readable();
}

// Sends one of the handshake's own requests. Such a call has the id 0.
void PeerConnection::send_own(PeerCall call, int16_t version) {
  // Ignore errors, because a timeout may report one after this connection is destroyed. close()
  // does not complete a handshake's call.
  call.done = [done = std::move(call.done)](const Result<PeerAnswer>& answer) {
    return !answer.has_value() || done(answer);
  };
  call.timer = peers_.timers_.run_at(peers_.now_ms_ + handshake_call_ms_max, peers_.now_ms_,
                                     [this] { on_timeout(0); });
  enqueue(std::move(call), version);
}

const PeerSecurity& PeerConnection::security() const {
  return address_.is_controller ? peers_.to_controllers_ : peers_.to_brokers_;
}

bool PeerConnection::on_versions(std::span<const uint8_t> body) {
  Reader reader(body);
  const auto response = decode_prefix<ApiVersionsResponse>(reader, api_versions_version);
  if (!response || response->error_code != 0) {
    return false;
  }
  offered_.clear();
  for (const auto& api : response->api_keys) {
    offered_[api.api_key] = {api.min_version, api.max_version};
  }
  if (address_.is_controller && offered_.contains(static_cast<int16_t>(ApiKey::Produce))) {
    lose(fmt::format("{} is a broker's listener, not a controller's", shown()));
    return true;
  }
  security().login ? log_in() : become_ready();
  return true;
}

void PeerConnection::become_ready() {
  state_ = State::Ready;
  last_refusal_.clear();
  peers_.note_reached(address_);
  failing_since_ms_ = -1;
  retry_at_ms_ = 0;
  std::deque<PeerCall> waiting;
  waiting.swap(waiting_);
  for (PeerCall& call : waiting) {
    transmit(std::move(call));
  }
}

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
      const Result<std::string> token = sasl_->first_token();
      token ? send_token(*token)
            : refuse_peer(fmt::format("No login to {}: {}", shown(), token.error().message));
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
          fmt::format("The login to {} failed: {}. Check this node's login in the JAAS "
                      "configuration",
                      shown(), next.error().message));
    } else if (*next) {
      send_token(**next);
    } else {
      sasl_.reset();  // Otherwise its login would keep an outdated token source running.
      const int64_t lifetime_ms = answer->session_lifetime_ms;
      login_due_ms_ = lifetime_ms > 0 ? peers_.now_ms_ + lifetime_ms / 10 * 8 : INT64_MAX;
      become_ready();
    }
  };
  const SaslAuthenticateRequest request{Bytes(token.begin(), token.end())};
  send_own(call_of<SaslAuthenticateRequest, SaslAuthenticateResponse>(request, done),
           SaslAuthenticateRequest::max_version);
}

// Drops the connection and logs the reason once. Unlike a node that is down, a refusal indicates a
// configuration error.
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
