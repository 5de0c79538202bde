#include "labs/grader/run/dead_members.h"

#include "broker/client/admin/admin_client.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/15_describe_groups.h"
#include "protocol/api/16_list_groups.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/66_list_transactions.h"

namespace kraftlab {
namespace {

kafka::ToolResult<> leave_all_groups(kafka::AdminClient& client, int32_t node) {
  const auto listed = TRY(client.ask<kafka::ListGroupsResponse>(node, kafka::ListGroupsRequest{}));
  kafka::DescribeGroupsRequest describe;
  for (const auto& group : listed.groups) {
    describe.groups.push_back(group.group_id);
  }
  const auto described = TRY(client.ask<kafka::DescribeGroupsResponse>(node, describe));
  for (const auto& group : described.groups) {
    kafka::LeaveGroupRequest leave{.group_id = group.group_id};
    for (const auto& member : group.members) {
      leave.members.push_back({member.member_id, member.group_instance_id, "it was killed"});
    }
    if (leave.members.empty()) {
      continue;
    }
    // A single member's error means that it has timed out meanwhile.
    const auto left = TRY(client.ask<kafka::LeaveGroupResponse>(node, leave));
    if (left.error_code != 0) {
      return std::unexpected(kafka::server_error(left.error_code));
    }
  }
  return {};
}

kafka::ToolResult<> fence(kafka::AdminClient& client, int32_t node,
                          const std::string& transactional_id) {
  const kafka::InitProducerIdRequest init{.transactional_id = transactional_id,
                                          .transaction_timeout_ms = 1'000};
  const auto answer = TRY(client.ask<kafka::InitProducerIdResponse>(node, init));
  const auto error = static_cast<kafka::ErrorCode>(answer.error_code);
  if (error != kafka::ErrorCode::None && error != kafka::ErrorCode::ConcurrentTransactions) {
    return std::unexpected(kafka::server_error(answer.error_code));
  }
  return {};  // ConcurrentTransactions: the abort has begun
}

kafka::ToolResult<> fence_all(kafka::AdminClient& client, int32_t node) {
  const kafka::ListTransactionsRequest request{.state_filters = {"Ongoing"}};
  const auto listed = TRY(client.ask<kafka::ListTransactionsResponse>(node, request));
  for (const auto& open : listed.transaction_states) {
    TRY(fence(client, node, open.transactional_id));
  }
  return {};
}

// Each broker knows only the groups and transactions that it coordinates.
Result<> at_each_broker(const std::string& bootstrap, const std::string& failure,
                        const auto& step) {
  const auto done = [&]() -> kafka::ToolResult<> {
    auto client = TRY(kafka::AdminClient::make(bootstrap, {{"client.id", grader_client_id}}));
    client.suppress_warnings();
    const auto nodes = TRY(client.nodes());
    for (const kafka::ClusterNode& node : nodes) {
      TRY(step(client, node.id));
    }
    return {};
  }();
  return done ? Result<>{}
              : kafka::fail(kafka::ErrorCode::UnknownServerError, failure + done.error().message);
}

constexpr const char* not_aborted = "cannot abort an abandoned transaction: ";

}  // namespace

Result<> abort_transaction(const std::string& bootstrap, const std::string& transactional_id) {
  return at_each_broker(bootstrap, not_aborted, [&](kafka::AdminClient& client, int32_t node) {
    return fence(client, node, transactional_id);
  });
}

Result<> abort_open_transactions(const std::string& bootstrap) {
  return at_each_broker(bootstrap, not_aborted, fence_all);
}

Result<> remove_group_members(const std::string& bootstrap) {
  return at_each_broker(bootstrap,
                        "cannot remove a killed member from its group: ", leave_all_groups);
}

}  // namespace kraftlab
