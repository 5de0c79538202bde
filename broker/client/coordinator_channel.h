// CoordinatorChannel: sends requests to the coordinator of a group or a transactional id, and finds
// that coordinator again after it has moved or failed.
#pragma once

#include <optional>
#include <string>

#include "broker/client/channel.h"
#include "broker/client/metadata.h"

namespace kafka {

enum class CoordinatorType : int8_t { Group = 0, Transaction = 1 };

// The last version of FindCoordinator that has one key.
inline constexpr int16_t find_one_coordinator = 3;

class CoordinatorChannel {
 public:
  CoordinatorChannel(const NetworkConfig& config, const Worker& worker, Metadata& metadata,
                     CoordinatorType type, std::string key)
      : channel_(config, worker, metadata),
        metadata_(metadata),
        type_(type),
        key_(std::move(key)) {}

  // Sends the request once, without retries. Pass the response's error codes to check().
  template <Message Response, Message Request>
  [[nodiscard]] ToolResult<Response> ask(const Request& request,
                                         int16_t highest_version = Request::max_version,
                                         int64_t wait_ms = 0) {
    const BrokerLink* link = TRY(connect());
    const HostPort address = link->connection().address();
    auto response = channel_.ask<Response>(address, request, highest_version, wait_ms);
    if (!response) {
      address_.reset();
    }
    return response;
  }

  [[nodiscard]] ToolResult<> check(int16_t code, const std::optional<std::string>& message = {});
  [[nodiscard]] ToolResult<BrokerLink*> connect();
  [[nodiscard]] Channel& channel() { return channel_; }

 private:
  [[nodiscard]] ToolResult<HostPort> find();

  Channel channel_;
  const Metadata& metadata_;
  CoordinatorType type_;
  std::string key_;
  std::optional<HostPort> address_;
};

}  // namespace kafka
