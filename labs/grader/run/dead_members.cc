#include "labs/grader/run/dead_members.h"

#include "broker/client/admin/admin_client.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/15_describe_groups.h"
#include "protocol/api/16_list_groups.h"
#include "protocol/api/22_init_producer_id.h"

namespace kraftlab {
namespace {

kafka::ToolResult<> leave_all_groups(const std::string& bootstrap) {
  auto client = TRY(kafka::AdminClient::make(bootstrap, {{"client.id", grader_client_id}}));
  client.suppress_warnings();
  const auto listed =
      TRY(client.ask<kafka::ListGroupsResponse>(kafka::any_node, kafka::ListGroupsRequest{}));
  kafka::DescribeGroupsRequest describe;
  for (const auto& group : listed.groups) {
    describe.groups.push_back(group.group_id);
  }
  const auto described = TRY(client.ask<kafka::DescribeGroupsResponse>(kafka::any_node, describe));
  for (const auto& group : described.groups) {
    kafka::LeaveGroupRequest leave{.group_id = group.group_id};
    for (const auto& member : group.members) {
      leave.members.push_back({member.member_id, member.group_instance_id, "it was killed"});
    }
    if (leave.members.empty()) {
      continue;
    }
    // A single member's error means that it has timed out meanwhile.
    const auto left = TRY(client.ask<kafka::LeaveGroupResponse>(kafka::any_node, leave));
    if (left.error_code != 0) {
      return std::unexpected(kafka::server_error(left.error_code));
    }
  }
  return {};
}

kafka::ToolResult<> fence(const std::string& bootstrap, const std::string& transactional_id) {
  auto client = TRY(kafka::AdminClient::make(bootstrap, {{"client.id", grader_client_id}}));
  const kafka::InitProducerIdRequest init{.transactional_id = transactional_id,
                                          .transaction_timeout_ms = 1'000};
  const auto answer = TRY(client.ask<kafka::InitProducerIdResponse>(kafka::any_node, init));
  const auto error = static_cast<kafka::ErrorCode>(answer.error_code);
  if (error != kafka::ErrorCode::None && error != kafka::ErrorCode::ConcurrentTransactions) {
    return std::unexpected(kafka::server_error(answer.error_code));
  }
  return {};  // ConcurrentTransactions: the abort has begun
}

}  // namespace

Result<> abort_transaction(const std::string& bootstrap, const std::string& transactional_id) {
  const auto fenced = fence(bootstrap, transactional_id);
  return fenced ? Result<>{}
                : kafka::fail(kafka::ErrorCode::UnknownServerError,
                              "cannot abort an abandoned transaction: " + fenced.error().message);
}

Result<> remove_group_members(const std::string& bootstrap) {
  const auto left = leave_all_groups(bootstrap);
  return left
             ? Result<>{}
             : kafka::fail(kafka::ErrorCode::UnknownServerError,
                           "cannot remove a killed member from its group: " + left.error().message);
}

}  // namespace kraftlab
