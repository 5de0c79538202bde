#include "broker/client/broker_link.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/text.h"
#include "broker/base/versions.h"
#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

// DescribeTopicPartitions -> DESCRIBE_TOPIC_PARTITIONS, as Kafka writes an API in its messages.
std::string constant_name(ApiKey key) {
  std::string out;
  for (const char c : name(key)) {
    if (c >= 'A' && c <= 'Z' && !out.empty()) {
      out += '_';
    }
    out += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return out;
}

std::unexpected<Error> refusal(int16_t code, const std::optional<std::string>& message = {}) {
  return fail(static_cast<ErrorCode>(code), server_error(code, message).message);
}

}  // namespace

ToolError client_error(const Error& error) {
  if (error.message.starts_with(tls_failure)) {
    return {"org.apache.kafka.common.errors.SslAuthenticationException", error.message, error.code};
  }
  return server_error(std::to_underlying(error.code), error.message);
}

Result<BrokerLink> BrokerLink::open(const HostPort& address, const NetworkConfig& config,
                                    int64_t timeout_ms, int cancel_descriptor,
                                    KeepWaiting keep_waiting) {
  const int64_t deadline_ms = add_sat(steady_clock_ms(), timeout_ms);
  auto connection = TRY(ClientConnection::open(address, config, deadline_ms, cancel_descriptor,
                                               std::move(keep_waiting)));
  BrokerLink link(std::move(connection), config);
  TRY(link.learn_versions(config.software_name, timeout_ms));
  if (config.sasl) {
    TRY(link.log_in(*config.sasl, timeout_ms));
  }
  link.connection_.finish_setup();
  return link;
}

BrokerLink::BrokerLink(ClientConnection connection, const NetworkConfig& config)
    : connection_(std::move(connection)),
      client_id_(config.client_id),
      idle_max_ms_(config.idle_max_ms) {}

// Sends ApiVersions, the first request on a connection. A broker that does not support the
// request's version responds in version 0, which fails to decode. The request is then repeated in
// version 0.
Result<> BrokerLink::learn_versions(const std::string& software_name, int64_t timeout_ms) {
  const ApiVersionsRequest request{software_name, std::string(kraftlab_version)};
  versions_[static_cast<int16_t>(ApiKey::ApiVersions)] = {0, ApiVersionsRequest::max_version};
  const Pending pending = TRY(send(request, timeout_ms, ApiVersionsRequest::max_version));
  const auto body = TRY(receive_body(ApiKey::ApiVersions, pending));
  auto response = decode<ApiVersionsResponse>(body, pending.version);
  if (!response || response->error_code == std::to_underlying(ErrorCode::UnsupportedVersion)) {
    response = TRY(ask<ApiVersionsResponse>(request, timeout_ms, 0));
  }
  if (response->error_code != 0) {
    return refusal(response->error_code);
  }
  versions_.clear();
  for (const auto& offered : response->api_keys) {
    versions_[offered.api_key] = {offered.min_version, offered.max_version};
  }
  return {};
}

Result<> BrokerLink::log_in(const SaslLogin& login, int64_t timeout_ms) {
  const auto handshake =
      TRY(ask<SaslHandshakeResponse>(SaslHandshakeRequest{login.mechanism}, timeout_ms));
  if (handshake.error_code != 0) {
    return refusal(handshake.error_code,
                   fmt::format("Client SASL mechanism '{}' not enabled in the server, enabled "
                               "mechanisms are [{}]",
                               login.mechanism, join_with(", ", handshake.mechanisms)));
  }
  const auto exchange = [&](const std::string& message) -> Result<std::string> {
    const SaslAuthenticateRequest request{Bytes(message.begin(), message.end())};
    const auto response = TRY(ask<SaslAuthenticateResponse>(request, timeout_ms));
    if (response.error_code != 0) {
      return refusal(response.error_code, response.error_message);
    }
    if (response.session_lifetime_ms > 0) {
      session_end_ms_ = add_sat(steady_clock_ms(), response.session_lifetime_ms / 10 * 8);
    }
    return std::string(response.auth_bytes.begin(), response.auth_bytes.end());
  };
  return authenticate(login, connection_.address().host, exchange);
}

bool BrokerLink::offers(ApiKey key, int16_t version) const {
  const auto offered = versions_.find(static_cast<int16_t>(key));
  return offered != versions_.end() && offered->second.max >= version;
}

Result<int16_t> BrokerLink::version_for(ApiKey key, VersionRange described) const {
  const auto offered = versions_.find(static_cast<int16_t>(key));
  const VersionRange range = offered == versions_.end() ? VersionRange{} : offered->second;
  const int16_t version = std::min(range.max, described.max);
  if (version < std::max(range.min, described.min)) {
    std::string message = "The node does not support " + constant_name(key);
    if (offered == versions_.end() && offers(ApiKey::ControllerRegistration, 0)) {
      message += fmt::format(
          ". {} is a controller's listener. --bootstrap-server and advertised.listeners must both "
          "name the port of a broker's listener",
          kafka::to_string(connection_.address()));
    }
    return fail(ErrorCode::UnsupportedVersion, message);
  }
  return version;
}

bool BrokerLink::is_stale() const {
  const int64_t now_ms = steady_clock_ms();
  return now_ms >= session_end_ms_ || (idle_max_ms_ > 0 && now_ms - last_use_ms_ > idle_max_ms_) ||
         connection_.is_closed_by_peer();
}

Result<> BrokerLink::check_responsive(const NetworkConfig& config) {
  if (steady_clock_ms() - last_use_ms_ <= first_look_ms) {
    return {};
  }
  return learn_versions(config.software_name, first_look_ms);
}

Result<BrokerLink::Pending> BrokerLink::send_encoded(ApiKey key, VersionRange described,
                                                     int64_t timeout_ms, const Encoder& encode) {
  const int16_t version = TRY(version_for(key, described));
  last_use_ms_ = steady_clock_ms();
  const Pending pending{next_correlation_id_, version, add_sat(last_use_ms_, timeout_ms)};
  next_correlation_id_ = next_correlation_id_ == INT32_MAX ? 0 : next_correlation_id_ + 1;
  Writer out;
  TRY(encode({static_cast<int16_t>(key), pending.version, pending.correlation_id, client_id_},
             out));
  TRY(connection_.send(out.bytes(), pending.deadline_ms));
  return pending;
}

Result<std::span<const uint8_t>> BrokerLink::receive_body(ApiKey key, const Pending& pending) {
  auto frame = TRY(connection_.receive(pending.deadline_ms));
  last_use_ms_ = steady_clock_ms();
  last_frame_ = std::make_shared<const Bytes>(std::move(frame));
  const auto response = TRY(decode_response_frame(*last_frame_, key, pending.version));
  if (response.correlation_id != pending.correlation_id) {
    return fail(ErrorCode::NetworkException,
                fmt::format("{} answered request {} with the number {}",
                            kafka::to_string(connection_.address()), pending.correlation_id,
                            response.correlation_id));
  }
  return response.body;
}

}  // namespace kafka
