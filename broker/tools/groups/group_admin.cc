#include "broker/tools/groups/group_admin.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/admin/ask_coordinator.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/15_describe_groups.h"
#include "protocol/api/16_list_groups.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/47_offset_delete.h"
#include "protocol/api/69_consumer_group_describe.h"
#include "protocol/consumer_protocol.h"

namespace kafka {

namespace {

// From version 10 on, topics of these two are known by their ids only.
constexpr int16_t newest_with_names = 9;

// "classic" -> "Classic"
std::string capitalised(std::string word) {
  if (!word.empty() && word.front() >= 'a' && word.front() <= 'z') {
    word.front() = static_cast<char>(word.front() - 'a' + 'A');
  }
  return word;
}

GroupMember classic_member(const DescribeGroupsResponse::DescribedGroupMember& member) {
  GroupMember made{member.member_id,
                   member.group_instance_id,
                   member.client_id,
                   member.client_host,
                   {},
                   {},
                   {},
                   {},
                   {}};
  if (const auto assignment = decode_assignment(member.member_assignment)) {
    for (const auto& topic : assignment->assigned_partitions) {
      for (const int32_t partition : topic.partitions) {
        made.assignment.push_back({topic.topic, partition});
      }
    }
  }
  std::ranges::sort(made.assignment);
  return made;
}

std::vector<TopicPartition> partitions_of(
    const ConsumerGroupDescribeResponse::Assignment& assignment) {
  std::vector<TopicPartition> partitions;
  for (const auto& topic : assignment.topic_partitions) {
    for (const int32_t partition : topic.partitions) {
      partitions.push_back({topic.topic_name, partition});
    }
  }
  std::ranges::sort(partitions);
  return partitions;
}

// -1: the broker does not tell it yet.
std::optional<bool> upgraded(int8_t member_type) {
  return member_type < 0 ? std::nullopt : std::optional(member_type == 1);
}

// nullopt: not a group of the consumer protocol, or the broker does not know such.
ToolResult<std::optional<GroupDescription>> describe_modern(AdminClient& client,
                                                            const std::string& group) {
  const ConsumerGroupDescribeRequest request{{group}, false};
  auto response = ask_coordinator<ConsumerGroupDescribeResponse>(
      client, group, request, [](const ConsumerGroupDescribeResponse& answer) {
        return answer.groups.empty() ? int16_t{0} : answer.groups.front().error_code;
      });
  if (!response && response.error().code == ErrorCode::UnsupportedVersion) {
    return std::nullopt;
  }
  if (!response) {
    return std::unexpected(std::move(response.error()));
  }
  if (response->groups.empty() || response->groups.front().error_code != 0) {
    return std::nullopt;
  }
  const auto& found = response->groups.front();
  GroupDescription made;
  made.id = group;
  made.state = found.group_state;
  made.assignor = found.assignor_name;
  made.epoch = found.group_epoch;
  made.target_epoch = found.assignment_epoch;
  for (const auto& member : found.members) {
    made.members.push_back({member.member_id, member.instance_id, member.client_id,
                            member.client_host, partitions_of(member.assignment),
                            member.member_epoch, found.assignment_epoch,
                            partitions_of(member.target_assignment), upgraded(member.member_type)});
  }
  return made;
}

ToolResult<GroupDescription> describe_classic(AdminClient& client, const std::string& group) {
  const DescribeGroupsRequest request{{group}, false};
  auto response = ask_coordinator<DescribeGroupsResponse>(
      client, group, request, [](const DescribeGroupsResponse& answer) {
        return answer.groups.empty() ? int16_t{0} : answer.groups.front().error_code;
      });
  if (!response) {
    return std::unexpected(std::move(response.error()));
  }
  if (response->groups.empty()) {
    return std::unexpected(server_error(static_cast<int16_t>(ErrorCode::GroupIdNotFound)));
  }
  const auto& found = response->groups.front();
  if (found.error_code != 0) {
    return std::unexpected(server_error(found.error_code, found.error_message));
  }
  GroupDescription made;
  made.id = group;
  made.state = found.group_state;
  made.assignor = found.protocol_data;
  std::ranges::transform(found.members, std::back_inserter(made.members), classic_member);
  return made;
}

template <class Topics>
auto& topic_entry(Topics& topics, const std::string& name) {
  if (topics.empty() || topics.back().name != name) {
    topics.emplace_back();
    topics.back().name = name;
  }
  return topics.back();
}

}  // namespace

ToolResult<std::vector<GroupListing>> list_all_groups(AdminClient& client,
                                                      const std::vector<std::string>& states,
                                                      const std::vector<std::string>& types) {
  const auto nodes = TRY(client.live_nodes());
  const ListGroupsRequest request{states, types};
  std::vector<GroupListing> groups;
  for (const int32_t node : nodes) {
    auto response = client.ask_again<ListGroupsResponse>(
        node, request,
        [](const ListGroupsResponse& answer) { return is_moving(answer.error_code); });
    if (!response) {
      return std::unexpected(std::move(response.error()));
    }
    if (response->error_code != 0) {
      return std::unexpected(server_error(response->error_code));
    }
    for (const auto& group : response->groups) {
      groups.push_back(
          {group.group_id, group.group_state, capitalised(group.group_type), group.protocol_type});
    }
  }
  std::ranges::sort(groups, {}, &GroupListing::id);
  return groups;
}

ToolResult<std::vector<GroupListing>> list_groups(AdminClient& client,
                                                  const std::vector<std::string>& states,
                                                  const std::vector<std::string>& types) {
  auto groups = TRY(list_all_groups(client, states, types));
  std::erase_if(groups, [](const GroupListing& group) {
    return !group.protocol.empty() && group.protocol != "consumer";
  });
  return groups;
}

ToolResult<GroupDescription> describe_group(AdminClient& client, const std::string& group) {
  auto coordinator = TRY(client.coordinator(group));
  auto modern = TRY(describe_modern(client, group));
  auto found =
      modern ? ToolResult<GroupDescription>(std::move(*modern)) : describe_classic(client, group);
  if (found) {
    found->coordinator = std::move(coordinator);
    std::ranges::sort(found->members, {}, &GroupMember::id);
  }
  return found;
}

ToolResult<CommittedOffsets> committed_offsets(AdminClient& client, const std::string& group) {
  OffsetFetchRequest request;
  request.groups = {{group, std::nullopt, -1, std::nullopt}};
  const auto error_of = [](const OffsetFetchResponse& answer) {
    return answer.groups.empty() ? answer.error_code : answer.groups.front().error_code;
  };
  auto response = TRY(
      ask_coordinator<OffsetFetchResponse>(client, group, request, error_of, newest_with_names));
  if (const int16_t error = error_of(response); error != 0) {
    return std::unexpected(server_error(error));
  }
  CommittedOffsets offsets;
  const auto take = [&](const auto& topics) {
    for (const auto& topic : topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.committed_offset >= 0) {
          offsets[{topic.name, partition.partition_index}] = {partition.committed_offset,
                                                              partition.committed_leader_epoch};
        }
      }
    }
  };
  take(response.topics);
  if (!response.groups.empty()) {
    take(response.groups.front().topics);
  }
  return offsets;
}

ToolResult<> commit_offsets(AdminClient& client, const std::string& group,
                            const std::map<TopicPartition, int64_t>& offsets) {
  OffsetCommitRequest request;
  request.group_id = group;
  for (const auto& [partition, offset] : offsets) {
    topic_entry(request.topics, partition.topic)
        .partitions.push_back({partition.partition, offset, -1, ""});
  }
  const auto error_of = [](const OffsetCommitResponse& answer) {
    for (const auto& topic : answer.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != 0) {
          return partition.error_code;
        }
      }
    }
    return int16_t{0};
  };
  auto response = TRY(
      ask_coordinator<OffsetCommitResponse>(client, group, request, error_of, newest_with_names));
  if (const int16_t error = error_of(response); error != 0) {
    return std::unexpected(server_error(error));
  }
  return {};
}

ToolResult<ErrorCode> delete_group(AdminClient& client, const std::string& group) {
  const DeleteGroupsRequest request{{group}};
  const auto error_of = [](const DeleteGroupsResponse& answer) {
    return answer.results.empty() ? int16_t{0} : answer.results.front().error_code;
  };
  auto response = TRY(ask_coordinator<DeleteGroupsResponse>(client, group, request, error_of));
  return static_cast<ErrorCode>(error_of(response));
}

ToolResult<DeletedOffsets> delete_offsets(AdminClient& client, const std::string& group,
                                          const std::vector<TopicPartition>& partitions) {
  OffsetDeleteRequest request;
  request.group_id = group;
  for (const TopicPartition& partition : partitions) {
    topic_entry(request.topics, partition.topic).partitions.push_back({partition.partition});
  }
  auto response = ask_coordinator<OffsetDeleteResponse>(
      client, group, request, [](const OffsetDeleteResponse& answer) { return answer.error_code; });
  if (!response) {
    return std::unexpected(std::move(response.error()));
  }
  DeletedOffsets deleted{static_cast<ErrorCode>(response->error_code), {}};
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      deleted.partitions[{topic.name, partition.partition_index}] =
          static_cast<ErrorCode>(partition.error_code);
    }
  }
  return deleted;
}

}  // namespace kafka
