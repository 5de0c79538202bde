// BrokerLink: a connection on which the versions are agreed and the client is authenticated.
//
//   auto link = TRY(BrokerLink::open(address, config));
//   auto answer = TRY(link.ask<MetadataResponse>(request, timeout_ms));
//
// Each request uses the highest version that both sides support. The caller lowers
// `highest_version` if a later version changes the meaning of the fields.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "broker/client/common/console.h"
#include "broker/client/connection.h"
#include "protocol/api_keys.h"
#include "protocol/frame.h"
#include "protocol/message.h"

namespace kafka {

// Converts a link's error to the exception that Java's client throws for it.
[[nodiscard]] ToolError client_error(const Error& error);

class BrokerLink {
 public:
  // Identifies a request that was sent and still awaits its response.
  struct Pending {
    int32_t correlation_id = 0;
    int16_t version = 0;
    int64_t deadline_ms = 0;
  };

  [[nodiscard]] static Result<BrokerLink> open(const HostPort& address, const NetworkConfig& config,
                                               int64_t timeout_ms, int cancel_descriptor = -1,
                                               KeepWaiting keep_waiting = {});

  template <Message Response, Message Request>
  [[nodiscard]] Result<Response> ask(const Request& request, int64_t timeout_ms,
                                     int16_t highest_version = Request::max_version) {
    static_assert(Response::key == Request::key);
    const Pending pending = TRY(send(request, timeout_ms, highest_version));
    return receive<Response>(pending);
  }

  // Sends a request without waiting. Several may be in flight, and the responses arrive in order.
  template <Message Request>
  [[nodiscard]] Result<Pending> send(const Request& request, int64_t timeout_ms,
                                     int16_t highest_version) {
    return send_encoded(Request::key, {Request::min_version, highest_version}, timeout_ms,
                        [&](const RequestHeader& header, Writer& out) {
                          return encode_request_frame(header, request, out);
                        });
  }
  template <Message Response>
  [[nodiscard]] Result<Response> receive(const Pending& pending) {
    const auto body = TRY(receive_body(Response::key, pending));
    return decode<Response>(body, pending.version);
  }

  // Returns the bytes of the last response. That response's records point into them.
  [[nodiscard]] const std::shared_ptr<const Bytes>& last_frame() const { return last_frame_; }
  void release_last_frame() { last_frame_.reset(); }
  [[nodiscard]] const std::map<int16_t, VersionRange>& versions() const { return versions_; }
  [[nodiscard]] bool offers(ApiKey key, int16_t version) const;
  // Returns the highest version in the range `described` that the broker supports.
  [[nodiscard]] Result<int16_t> version_for(ApiKey key, VersionRange described) const;
  [[nodiscard]] const ClientConnection& connection() const { return connection_; }
  // Whether the link must be replaced: the broker has closed it, it was idle for too long, or its
  // SASL session ends soon.
  [[nodiscard]] bool is_stale() const;
  // Checks that the broker is alive, before a request that any broker could serve. The connection
  // to a paused or unplugged broker stays open, so after an idle period the broker must respond to
  // ApiVersions within first_look_ms.
  [[nodiscard]] Result<> check_responsive(const NetworkConfig& config);

 private:
  using Encoder = std::function<Result<>(const RequestHeader& header, Writer& out)>;

  BrokerLink(ClientConnection connection, const NetworkConfig& config);
  [[nodiscard]] Result<> learn_versions(const std::string& software_name, int64_t timeout_ms);
  [[nodiscard]] Result<> log_in(const SaslLogin& login, int64_t timeout_ms);
  [[nodiscard]] Result<Pending> send_encoded(ApiKey key, VersionRange described, int64_t timeout_ms,
                                             const Encoder& encode);
  [[nodiscard]] Result<std::span<const uint8_t>> receive_body(ApiKey key, const Pending& pending);

  ClientConnection connection_;
  std::string client_id_;
  int64_t idle_max_ms_;
  int64_t last_use_ms_ = 0;
  int64_t session_end_ms_ = INT64_MAX;
  int32_t next_correlation_id_ = 0;
  std::map<int16_t, VersionRange> versions_;
  std::shared_ptr<const Bytes> last_frame_;
};

}  // namespace kafka
