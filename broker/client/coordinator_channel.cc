#include "broker/client/coordinator_channel.h"

#include "protocol/api/10_find_coordinator.h"

namespace kafka {

ToolResult<> CoordinatorChannel::check(int16_t code, const std::optional<std::string>& message) {
  const auto error = static_cast<ErrorCode>(code);
  if (error == ErrorCode::None) {
    return {};
  }
  if (error == ErrorCode::NotCoordinator || error == ErrorCode::CoordinatorNotAvailable ||
      error == ErrorCode::RequestTimedOut) {
    address_.reset();
  }
  if (error == ErrorCode::GroupAuthorizationFailed) {
    return std::unexpected(server_error(code, "Not authorized to access group: " + key_));
  }
  return std::unexpected(server_error(code, message));
}

ToolResult<BrokerLink*> CoordinatorChannel::connect() {
  if (!address_) {
    address_ = TRY(find());
  }
  auto link = channel_.connect(*address_);
  if (!link) {
    address_.reset();
  }
  return link;
}

ToolResult<HostPort> CoordinatorChannel::find() {
  FindCoordinatorRequest request;
  request.coordinator_key = key_;
  request.key_type = static_cast<int8_t>(type_);
  const HostPort address = TRY(channel_.connect_to_any(metadata_.addresses()));
  const auto response =
      TRY(channel_.ask<FindCoordinatorResponse>(address, request, find_one_coordinator));
  TRY(check(response.error_code, response.error_message));
  return HostPort{response.host, response.port};
}

}  // namespace kafka
