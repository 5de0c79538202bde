#include "labs/testing/session_expiry.h"

#include <map>
#include <optional>
#include <ranges>
#include <utility>

#include "broker/client/admin/admin_client.h"
#include "broker/client/config_file.h"
#include "labs/grader/model/group_view.h"
#include "labs/local/services/service_command.h"
#include "protocol/api/all.h"

namespace kraftlab {
namespace {

using kafka::ErrorCode;

constexpr const char* expiry_ms_max = "10000";

template <class Response>
kafka::ToolResult<> tell_coordinator(kafka::AdminClient& client, const std::string& key,
                                     const auto& request,
                                     kafka::CoordinatorType type = kafka::CoordinatorType::Group) {
  const auto ask = [&]() -> kafka::ToolResult<ErrorCode> {
    const auto coordinator = TRY(client.coordinator(key, type));
    const auto response = TRY(client.ask_once<Response>(coordinator.id, request));
    return static_cast<ErrorCode>(response.error_code);
  };
  const auto is_moving = [](ErrorCode code) {
    return code == ErrorCode::NotCoordinator || code == ErrorCode::CoordinatorNotAvailable ||
           code == ErrorCode::CoordinatorLoadInProgress;
  };
  const ErrorCode error = TRY(client.with_rerouting(ask, is_moving));
  const bool has_left = error == ErrorCode::UnknownMemberId || error == ErrorCode::GroupIdNotFound;
  const bool is_aborting = error == ErrorCode::ConcurrentTransactions;
  if (error == ErrorCode::None || has_left || is_aborting) {
    return {};
  }
  return std::unexpected(kafka::server_error(std::to_underlying(error)));
}

// A heartbeat leaves with the epoch -1, or with -2 if a static member will return.
template <class Request, class Response>
kafka::ToolResult<> leave_by_heartbeat(kafka::AdminClient& client, const Join& join,
                                       const Exchange& joined, bool has_exited) {
  Request leave{.group_id = join.group, .member_id = join.member, .member_epoch = -1};
  if constexpr (requires { leave.instance_id; }) {
    leave.instance_id = request_in<Request>(joined).value_or(Request{}).instance_id;
    leave.member_epoch = leave.instance_id && has_exited ? -2 : -1;
  }
  return tell_coordinator<Response>(client, join.group, leave);
}

kafka::ToolResult<> remove_member(kafka::AdminClient& client, const Join& join,
                                  const Exchange& joined, bool has_exited) {
  switch (join.protocol) {
    case GroupProtocol::Consumer:
      return leave_by_heartbeat<kafka::ConsumerGroupHeartbeatRequest,
                                kafka::ConsumerGroupHeartbeatResponse>(client, join, joined,
                                                                       has_exited);
    case GroupProtocol::Share:
      return leave_by_heartbeat<kafka::ShareGroupHeartbeatRequest,
                                kafka::ShareGroupHeartbeatResponse>(client, join, joined,
                                                                    has_exited);
    case GroupProtocol::Streams:
      return leave_by_heartbeat<kafka::StreamsGroupHeartbeatRequest,
                                kafka::StreamsGroupHeartbeatResponse>(client, join, joined,
                                                                      has_exited);
    case GroupProtocol::Classic:
      break;
  }
  const auto request = request_in<kafka::JoinGroupRequest>(joined);
  if (has_exited && request && !request->group_instance_id.value_or("").empty()) {
    return {};
  }
  const kafka::LeaveGroupRequest leave{
      .group_id = join.group,
      .members = {{.member_id = join.member, .reason = "its session expired"}}};
  return tell_coordinator<kafka::LeaveGroupResponse>(client, join.group, leave);
}

// Returns the number of the program's members.
kafka::ToolResult<size_t> expire_program(const Model& model, const Expiry& expiry) {
  kafka::ClientProperties properties;
  if (!expiry.login.empty()) {
    properties = TRY(kafka::read_client_properties(expiry.login));
  }
  properties["client.id"] = grader_client_id;
  properties["default.api.timeout.ms"] = properties["request.timeout.ms"] = expiry_ms_max;
  auto client = TRY(kafka::AdminClient::make(expiry.bootstrap, properties));
  client.suppress_warnings();
  const auto is_own = [&](const Fact& fact) {
    return model.exchanges.at(fact.frame - 1).process.group == expiry.process_group;
  };
  std::map<std::string, const ProducerInit*> owners;  // another program may have taken an id over
  for (const ProducerInit& init : model.producer_inits | std::views::filter(&Fact::took_effect)) {
    owners[init.transactional_id] = &init;
  }
  for (const auto& [id, init] : owners) {
    if (expiry.has_exited && is_own(*init)) {
      const kafka::InitProducerIdRequest fence{.transactional_id = id,
                                               .transaction_timeout_ms = init->timeout_ms};
      TRY(tell_coordinator<kafka::InitProducerIdResponse>(client, id, fence,
                                                          kafka::CoordinatorType::Transaction));
    }
  }
  std::set<std::pair<std::string, std::string>> members;
  for (const Join& join : joins_of(model)) {
    if (is_own(join) && !join.member.empty() && members.emplace(join.group, join.member).second) {
      TRY(remove_member(client, join, model.exchanges.at(join.frame - 1), expiry.has_exited));
    }
  }
  return members.size();
}

}  // namespace

Result<> expire_sessions(const Model& model, const Expiry& expiry) {
  const auto members = expire_program(model, expiry);
  if (!members) {
    return refusal("cannot expire the program's sessions: " + members.error().message);
  }
  if (*members == 0 && !expiry.has_exited) {
    return refusal("the program that sent this request is in no group",
                   "plan the fault for a request of the consumer's process");
  }
  return {};
}

}  // namespace kraftlab
