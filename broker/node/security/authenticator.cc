#include "broker/node/security/authenticator.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/text.h"
#include "broker/core/controller/image.h"
#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "protocol/record_batch.h"
#include "protocol/saturating.h"

namespace kafka {
namespace {

constexpr int64_t login_interval_ms_min = 1000;
constexpr size_t logged_cause_bytes_max = 512;

template <class Message>
bool is_request_of(const Request& request) {
  return request.header.api_key == static_cast<int16_t>(Message::key) &&
         request.version() >= Message::min_version && request.version() <= Message::max_version;
}

// Shortens an unauthenticated client's text and replaces its control characters, for the log.
std::string fit_for_log(std::string_view text, size_t bytes_max = 64) {
  std::string shown(shortened(text, bytes_max));
  std::ranges::replace_if(shown, [](unsigned char c) { return c < ' '; }, '?');
  return shown;
}

}  // namespace

bool Authenticator::takes(Caller& connection, uint64_t sequence, std::span<uint8_t> frame) {
  const ListenerSecurity* security = server_.security_of(connection.listener);
  if (security == nullptr || !security->uses_sasl()) {
    return false;
  }
  Turn turn{connection, *security, sessions_[connection.id], {connection.id, sequence, 0, 0, 0}};
  if (turn.session.exchange && turn.session.has_bare_tokens) {
    on_token(turn, text_of(frame));
    return true;
  }
  const Result<RequestFrame> parsed = decode_request_frame(frame);
  if (!parsed) {
    node_.close_connection(turn.to, "no request header: " + parsed.error().message);
    return true;
  }
  const RequestHeader& header = parsed->header;
  turn.to = {connection.id, sequence, header.api_key, header.api_version, header.correlation_id};
  const Request request{.header = header,
                        .reply_to = turn.to,
                        .caller = &connection,
                        .frame = frame,
                        .body = frame.last(parsed->body.size())};
  const bool is_logged_in = !turn.session.mechanism.empty() && !turn.session.exchange;
  return is_logged_in ? takes_when_logged_in(turn, request) : takes_before_login(turn, request);
}

bool Authenticator::takes_when_logged_in(const Turn& turn, const Request& request) {
  Session& session = turn.session;
  const int64_t now_ms = node_.now_ms();
  if (is_request_of<SaslHandshakeRequest>(request) && request.version() >= 1 &&
      session.expires_ms != INT64_MAX && now_ms >= session.next_login_ms) {
    session.next_login_ms = now_ms + login_interval_ms_min;
    on_handshake(turn, request);
    return true;
  }
  if (now_ms >= session.expires_ms) {
    node_.close_connection(
        turn.to, "its SASL session is over (connections.max.reauth.ms, or its token has expired)");
    return true;
  }
  return false;
}

bool Authenticator::takes_before_login(const Turn& turn, const Request& request) {
  Session& session = turn.session;
  const auto key = static_cast<ApiKey>(request.header.api_key);
  if (!session.exchange && key == ApiKey::ApiVersions && !session.has_asked_versions) {
    // A client whose ApiVersions version is unsupported may ask again.
    session.has_asked_versions = is_request_of<ApiVersionsRequest>(request);
    return false;
  }
  if (!session.exchange && is_request_of<SaslHandshakeRequest>(request)) {
    on_handshake(turn, request);
  } else if (session.exchange && is_request_of<SaslAuthenticateRequest>(request)) {
    if (const auto message = node_.decode_or_close<SaslAuthenticateRequest>(request)) {
      on_token(turn, text_of(message->auth_bytes));
    }
  } else if (is_request_of<SaslHandshakeRequest>(request)) {
    refuse(turn, "a second SaslHandshake came during the login", [this, to = turn.to] {
      const auto code = static_cast<int16_t>(ErrorCode::IllegalSaslState);
      node_.reply(to, SaslHandshakeResponse{.error_code = code});
    });
  } else {
    const bool has_tls = turn.security.tls != nullptr;
    node_.close_connection(
        turn.to, fmt::format("{} came before the SASL login. Set the client's security.protocol to "
                             "{}, and its sasl.mechanism to one of {}",
                             name(key), has_tls ? "SASL_SSL" : "SASL_PLAINTEXT",
                             join_with(", ", turn.security.sasl_mechanisms)));
  }
  return true;
}

void Authenticator::on_handshake(const Turn& turn, const Request& request) {
  const auto message = node_.decode_or_close<SaslHandshakeRequest>(request);
  if (!message) {
    return;
  }
  SaslHandshakeResponse response{.mechanisms = turn.security.sasl_mechanisms};
  if (std::ranges::count(response.mechanisms, message->mechanism) == 0) {
    response.error_code = static_cast<int16_t>(ErrorCode::UnsupportedSaslMechanism);
    refuse(turn,
           fmt::format("the SASL mechanism {} is not among {}", fit_for_log(message->mechanism),
                       join_with(", ", response.mechanisms)),
           [this, to = turn.to, response]() mutable { node_.reply(to, response); });
    return;
  }
  turn.session.exchange.emplace(message->mechanism, new_sasl_nonce());
  turn.session.has_bare_tokens = request.version() == 0;
  node_.reply(turn.to, response);
}

Result<std::string> Authenticator::evaluate(const Turn& turn, std::string_view token) {
  const Session& session = turn.session;
  SaslServer& exchange = turn.session.exchange.value();
  const bool is_again = !session.mechanism.empty();
  if (is_again && session.mechanism != exchange.mechanism()) {
    return fail(ErrorCode::SaslAuthenticationFailed,
                fmt::format("SASL mechanism '{}' requested by client is not supported for "
                            "re-authentication of mechanism '{}'",
                            exchange.mechanism(), session.mechanism));
  }
  const auto scram = [this](int8_t type, const std::string& user) {
    const auto& all = node_.image().scram();
    const auto found = all.find({type, user});
    return found != all.end() ? &found->second : nullptr;
  };
  const auto delegated = [this](int8_t type, const std::string& id) {
    return token_logins_.find(node_.image(), node_.config(), type, id);
  };
  const std::optional<BearerRules>& bearer = turn.security.bearer;
  const SaslServer::Credentials credentials{turn.security.passwords, scram, delegated,
                                            bearer ? &*bearer : nullptr, node_.now_ms().wall};
  std::string answer = TRY(exchange.answer(token, credentials));
  if (is_again && exchange.is_complete() && turn.caller.principal != "User:" + exchange.user()) {
    return fail(
        ErrorCode::SaslAuthenticationFailed,
        fmt::format("Cannot change principals during re-authentication from User.{}: User.{}",
                    turn.caller.principal.substr(turn.caller.principal.find(':') + 1),
                    exchange.user()));
  }
  return answer;
}

// Returns the session's lifetime. 0 means either no limit, or that the token has already expired.
int64_t Authenticator::begin_session(const Turn& turn) {
  Session& session = turn.session;
  const SaslServer& exchange = session.exchange.value();
  const TimeMs now_ms = node_.now_ms();
  session.mechanism = exchange.mechanism();
  // The mechanism may have been disabled during the login. The session then lasts 1 ms.
  const auto& limits = turn.security.session_lifetime_ms;
  const int64_t limit_ms = limits.contains(session.mechanism) ? limits.at(session.mechanism) : 1;
  int64_t lifetime_ms = limit_ms > 0 ? limit_ms : INT64_MAX;
  if (const auto expires_ms = exchange.expires_wall_ms()) {
    lifetime_ms = std::min(lifetime_ms, std::max(*expires_ms, now_ms.wall) - now_ms.wall);
  }
  session.expires_ms = add_sat(now_ms.steady, lifetime_ms);
  turn.caller.sasl_mechanism = session.mechanism;
  turn.caller.token_authenticated = exchange.has_delegation_token();
  server_.admit(turn.caller.id, exchange.user());
  session.exchange.reset();
  return lifetime_ms == INT64_MAX ? 0 : lifetime_ms;
}

void Authenticator::on_token(const Turn& turn, std::string_view token) {
  Session& session = turn.session;
  const Result<std::string> answer = evaluate(turn, token);
  const SaslServer& exchange = session.exchange.value();
  SaslAuthenticateResponse response;
  if (!answer) {
    response.error_code = static_cast<int16_t>(answer.error().code);
    response.error_message = answer.error().message;
    const std::string& cause =
        exchange.hidden_cause().empty() ? answer.error().message : exchange.hidden_cause();
    refuse(turn,
           fmt::format("user \"{}\": {}", fit_for_log(exchange.user()),
                       fit_for_log(cause, logged_cause_bytes_max)),
           [this, to = turn.to, response, is_bare = session.has_bare_tokens]() mutable {
             if (!is_bare) {
               node_.reply(to, response);
             }
           });
    return;
  }
  response.auth_bytes.assign(answer->begin(), answer->end());
  if (exchange.is_complete()) {
    response.session_lifetime_ms = begin_session(turn);
  }
  if (session.has_bare_tokens) {
    node_.reply_frame(turn.to, response.auth_bytes);
  } else {
    node_.reply(turn.to, response);
  }
}

void Authenticator::refuse(const Turn& turn, const std::string& reason,
                           std::function<void()> answer) {
  // Read no more requests until the timer below closes the connection.
  server_.mute(turn.caller.id, int64_t{turn.security.failure_delay_ms} + 1);
  node_.run_at(node_.now_ms() + turn.security.failure_delay_ms,
               [this, to = turn.to, reason, answer = std::move(answer)] {
                 answer();
                 node_.close_connection(to, "Failed authentication: " + reason);
               });
}

}  // namespace kafka
