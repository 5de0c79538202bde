// Channel: a worker's link to one broker at a time. It connects on demand, waits for
// reconnect.backoff.ms after a failure, and warns once about each address that it cannot reach.
//
// The address of a dead host is silent, and refuses nothing. So the client refreshes its metadata
// while a connection is pending. Other workers then take over the partitions that have a new leader,
// and the channel abandons the attempt when the cluster no longer lists the address.
#pragma once

#include <optional>

#include "broker/client/broker_link.h"
#include "broker/client/worker.h"
#include "protocol/saturating.h"

namespace kafka {

// Whether the same request may succeed later.
[[nodiscard]] bool is_retriable(const ToolError& error);

class Metadata;

class Channel {
 public:
  Channel(const NetworkConfig& config, const Worker& worker, Metadata& metadata)
      : config_(config), worker_(worker), metadata_(metadata) {}

  // Returns a link to the address. It may replace the current link, so no request may be in flight.
  [[nodiscard]] ToolResult<BrokerLink*> connect(const HostPort& address);
  // Makes one connection attempt, taking the addresses in turn. Returns the address that it used.
  [[nodiscard]] ToolResult<HostPort> connect_to_any(const std::vector<HostPort>& addresses);

  // `wait_ms` is how long the broker may hold the request on purpose.
  template <Message Response, Message Request>
  [[nodiscard]] ToolResult<Response> ask(const HostPort& address, const Request& request,
                                         int16_t highest_version = Request::max_version,
                                         int64_t wait_ms = 0) {
    BrokerLink* link = TRY(connect(address));
    auto response =
        link->ask<Response>(request, add_sat(config_.request_timeout_ms, wait_ms), highest_version);
    if (!response) {
      close();
      return std::unexpected(client_error(response.error()));
    }
    return std::move(*response);
  }

  // Returns the current link, or null if the channel is not connected.
  [[nodiscard]] BrokerLink* link() { return link_ ? &*link_ : nullptr; }
  void close() { link_.reset(); }
  void close_if_stale();

 private:
  [[nodiscard]] ToolResult<BrokerLink*> open(const HostPort& address, int64_t timeout_ms_max,
                                             KeepWaiting keep_waiting);

  const NetworkConfig& config_;
  const Worker& worker_;
  Metadata& metadata_;
  std::optional<BrokerLink> link_;
  std::map<std::string, int64_t> failures_;  // The number of consecutive failures for each address.
  size_t turn_ = 0;
  int64_t failed_attempts_ = 0;  // The number of consecutive failures of connect_to_any().
};

}  // namespace kafka
