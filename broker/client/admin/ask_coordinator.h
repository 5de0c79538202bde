// Asks the coordinator of a group or a transactional id; again while it is loading, has just moved
// or died, or is still busy with the transaction before.
#pragma once

#include <cstdint>
#include <string>

#include "broker/client/admin/admin_client.h"

namespace kafka {

inline bool is_moving(int16_t code) {
  const auto error = static_cast<ErrorCode>(code);
  return error == ErrorCode::CoordinatorLoadInProgress || error == ErrorCode::NotCoordinator ||
         error == ErrorCode::CoordinatorNotAvailable || error == ErrorCode::ConcurrentTransactions;
}

template <class Response, CoordinatorType type = CoordinatorType::Group, class Request,
          class ErrorOf>
ToolResult<Response> ask_coordinator(AdminClient& client, const std::string& key,
                                     const Request& request, ErrorOf error_of,
                                     int16_t highest_version = Request::max_version) {
  const auto round = [&]() -> ToolResult<Response> {
    const auto coordinator = TRY(client.coordinator(key, type));
    return client.ask_once<Response>(coordinator.id, request, highest_version);
  };
  return client.with_rerouting(
      round, [&](const Response& response) { return is_moving(error_of(response)); });
}

}  // namespace kafka
