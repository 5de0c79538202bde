// DeleteGroups: groups without members go, with all their offsets. NON_EMPTY_GROUP,
// GROUP_ID_NOT_FOUND stand at each. The answer leaves when all tombstones are stored.
//
// A share group first loses its state at the share coordinators. If that fails, the group stays, and
// COORDINATOR_LOAD_IN_PROGRESS makes the client try again.
//
//   v2  flexible    v3  an error message, which only Apache Kafka's topology plug-in fills (KIP-1331)
#include "protocol/api/42_delete_groups.h"

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"
#include "broker/handlers/access.h"
#include "broker/handlers/topic_portions.h"
#include "broker/node/node.h"
#include "broker/node/rpc/ask_broker.h"
#include "broker/node/scheduling/answers.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

using ShareDeletions = Answers<Result<DeleteShareGroupOffsetsResponse>>;

void delete_share_state(Node& node, const std::string& group_id, ShareDeletions& deletions) {
  const auto stateful = node.groups().share_partitions(group_id).value_or(StatefulPartitions());
  DeleteShareGroupOffsetsRequest request{group_id};
  for (const TopicImage* topic : stateful.topics(node.image())) {
    request.topics.push_back({topic->name});
  }
  if (!request.topics.empty()) {
    ask_self<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(node, request,
                                                                              deletions.expect());
  }
}

// From a long list the coordinator gets only groups that it can delete.
Task delete_groups(Node& node, ReplyTo to, Access access, DeleteGroupsRequest request) {
  std::vector<std::string>& groups = request.groups_names;
  DeleteGroupsResponse refused;
  if (access.is_restricted()) {
    for (std::string& group : std::exchange(groups, {})) {
      co_await node.turns().pause();
      if (const Result<> allowed = access.check(ResourceType::Group, group); allowed) {
        groups.push_back(std::move(group));
      } else {
        refused.results.push_back({std::move(group), static_cast<int16_t>(allowed.error().code)});
      }
    }
  }
  if (groups.size() > portion_max) {
    std::set<std::string> named;
    for (std::string& group : groups) {
      co_await node.turns().pause();
      named.insert(std::move(group));
    }
    groups.clear();
    while (!named.empty()) {
      co_await node.turns().pause();
      std::string group = std::move(named.extract(named.begin()).value());
      const ErrorCode error = groups.size() < groups_per_deletion_max
                                  ? node.groups().may_delete(group)
                                  : ErrorCode::CoordinatorLoadInProgress;
      if (error == ErrorCode::None) {
        groups.push_back(std::move(group));
      } else {
        refused.results.push_back({std::move(group), static_cast<int16_t>(error)});
      }
    }
  }
  ShareDeletions deletions;
  for (const std::string& group : groups) {
    co_await node.turns().pause();
    delete_share_state(node, group, deletions);
    if (deletions.missing() > 0) {
      co_await deletions.all(node.turns());
    }
  }
  node.run(node.groups().delete_groups(groups, std::move(refused), to, node.now_ms()));
}

}  // namespace

void handle_delete_groups(Node& node, Request& request) {
  auto message = node.decode_or_close<DeleteGroupsRequest>(request);
  if (message) {
    node.in_turns(request.reply_to, delete_groups(node, request.reply_to, Access(node, request),
                                                  std::move(*message)));
  }
}

}  // namespace kafka
