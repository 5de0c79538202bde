// What the Describe API of every HeartbeatGroup does. A group of another kind is GROUP_ID_NOT_FOUND.
#pragma once

#include <string>

#include "broker/core/group/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/handlers/streams_topics.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

// A group's description is refused if it names a topic that the client may not describe.
Result<> check_described_topics(const Access& access, const auto& group) {
  if constexpr (requires { group.topology; }) {
    if (group.topology && group.topology->subtopologies &&
        !access.check_topics(topics_in(*group.topology->subtopologies))) {
      return fail(ErrorCode::TopicAuthorizationFailed,
                  "The described group uses topics that the client is not authorized to describe.");
    }
  } else {
    std::set<std::string_view> assigned;
    for (const auto& member : group.members) {
      for (const auto& topic : member.assignment.topic_partitions) {
        assigned.insert(topic.topic_name);
      }
      if constexpr (requires { member.target_assignment; }) {
        for (const auto& topic : member.target_assignment.topic_partitions) {
          assigned.insert(topic.topic_name);
        }
      }
    }
    if (!access.check_topics(assigned)) {
      return fail(
          ErrorCode::TopicAuthorizationFailed,
          "The group has described topic(s) that the client is not authorized to describe.");
    }
  }
  return {};
}

template <HeartbeatGroup Kind, class Response>
Task describe_kind(Node& node, ReplyTo to, Access access, auto message, bool enabled) {
  Response response;
  for (const std::string& group_id : message.group_ids) {
    co_await node.turns().pause();
    Result<> allowed =
        enabled ? access.check(ResourceType::Group, group_id) : fail(ErrorCode::UnsupportedVersion);
    if (!allowed || group_id.empty()) {
      auto& refused = response.groups.emplace_back();
      refused.group_id = group_id;
      refused.error_code =
          static_cast<int16_t>(allowed ? ErrorCode::InvalidGroupId : allowed.error().code);
      continue;
    }
    auto& group = response.groups.emplace_back(node.groups().describe_as<Kind>(group_id));
    allowed = access.is_restricted() ? check_described_topics(access, group) : Result<>();
    if (!allowed) {
      group = response_with<typename Kind::Description>(allowed.error());
      group.group_id = group_id;
    } else if (message.include_authorized_operations && group.error_code == 0) {
      group.authorized_operations = access.operations_on(ResourceType::Group, group_id);
    }
    if constexpr (requires { message.include_topology_description; }) {
      constexpr int8_t not_stored = 1;  // Apache Kafka stores descriptions only with a plug-in.
      if (message.include_topology_description && group.error_code == 0) {
        group.topology_description_status = not_stored;
      }
    }
  }
  node.reply(to, response);
}

}  // namespace kafka
