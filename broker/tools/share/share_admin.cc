#include "broker/tools/share/share_admin.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/client/admin/ask_coordinator.h"
#include "broker/client/common/console.h"
#include "protocol/api/77_share_group_describe.h"
#include "protocol/api/90_describe_share_group_offsets.h"
#include "protocol/api/91_alter_share_group_offsets.h"

namespace kafka {

namespace {

template <class Answer>
ToolResult<Answer> unless_refused(Answer answer) {
  if (answer.error_code != 0) {
    return std::unexpected(server_error(answer.error_code, answer.error_message));
  }
  return answer;
}

// For requests that can name several groups: the answer for the only one.
template <class Response, class Group = typename decltype(Response::groups)::value_type>
ToolResult<Group> ask_about(AdminClient& client, const std::string& group, const auto& request) {
  const auto error_of = [](const Response& answer) {
    return answer.groups.empty() ? int16_t{0} : answer.groups.front().error_code;
  };
  auto response = TRY(ask_coordinator<Response>(client, group, request, error_of));
  if (response.groups.empty()) {
    return std::unexpected(server_error(std::to_underlying(ErrorCode::GroupIdNotFound)));
  }
  return unless_refused(std::move(response.groups.front()));
}

template <class Response>
ToolResult<Response> ask_to_change(AdminClient& client, const auto& request) {
  const auto error_of = [](const Response& answer) { return answer.error_code; };
  auto response = TRY(ask_coordinator<Response>(client, request.group_id, request, error_of));
  return unless_refused(std::move(response));
}

GroupMember member_of(const ShareGroupDescribeResponse::Member& member) {
  GroupMember made;
  made.id = member.member_id;
  made.client_id = member.client_id;
  made.host = member.client_host;
  made.epoch = member.member_epoch;
  for (const auto& topic : member.assignment.topic_partitions) {
    for (const int32_t partition : topic.partitions) {
      made.assignment.push_back({topic.topic_name, partition});
    }
  }
  std::ranges::sort(made.assignment);
  return made;
}

}  // namespace

ToolResult<GroupDescription> describe_share_group(AdminClient& client, const std::string& group) {
  const ShareGroupDescribeRequest request{{group}, false};
  const auto found = TRY(ask_about<ShareGroupDescribeResponse>(client, group, request));
  GroupDescription made;
  made.id = group;
  made.state = found.group_state;
  made.coordinator = TRY(client.coordinator(group));
  made.epoch = found.group_epoch;
  made.target_epoch = found.assignment_epoch;
  std::ranges::transform(found.members, std::back_inserter(made.members), member_of);
  std::ranges::sort(made.members, {}, &GroupMember::id);
  return made;
}

ToolResult<StartOffsets> start_offsets(AdminClient& client, const std::string& group) {
  DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({group, std::nullopt});
  const auto found = TRY(ask_about<DescribeShareGroupOffsetsResponse>(client, group, request));
  StartOffsets offsets;
  for (const auto& topic : found.topics) {
    for (const auto& one : topic.partitions) {
      const TopicPartition partition{topic.topic_name, one.partition_index};
      if (const auto known = unless_refused(one); !known) {
        tool_log(Severity::Warning,
                 fmt::format("Skipping {}: {}", to_string(partition), known.error().message),
                 "org.apache.kafka.tools.consumer.group.ShareGroupCommand");
        continue;
      }
      offsets[partition] = one.start_offset < 0
                               ? StartOffset{}
                               : StartOffset{one.start_offset, one.leader_epoch, one.lag};
    }
  }
  return offsets;
}

ToolResult<> alter_start_offsets(AdminClient& client, const std::string& group,
                                 const NewOffsets& offsets) {
  AlterShareGroupOffsetsRequest request{group, {}};
  for (const auto& [partition, offset] : offsets) {
    if (request.topics.empty() || request.topics.back().topic_name != partition.topic) {
      request.topics.push_back({partition.topic, {}});
    }
    request.topics.back().partitions.push_back({partition.partition, offset});
  }
  const auto response = ask_to_change<AlterShareGroupOffsetsResponse>(client, request);
  std::vector<std::string> failed;
  std::string first_reason;
  const auto note_failure = [&](const TopicPartition& partition, const ToolError& error) {
    if (failed.empty() && !error.message.empty()) {
      first_reason = error.message + ' ';
    }
    failed.push_back(to_string(partition));
    print_error("{}: {}\n", failed.back(), error.to_string());
  };
  if (response) {
    for (const auto& topic : response->responses) {
      for (const auto& partition : topic.partitions) {
        if (const auto done = unless_refused(partition); !done) {
          note_failure({topic.topic_name, partition.partition_index}, done.error());
        }
      }
    }
  } else {
    for (const auto& [partition, offset] : offsets) {
      note_failure(partition, response.error());
    }
  }
  if (failed.empty()) {
    return {};
  }
  return tool_failure(
      "org.apache.kafka.common.KafkaException",
      fmt::format("{}Failed altering group offsets for the following partitions: [{}]",
                  first_reason, fmt::join(failed, ", ")));
}

ToolResult<DeleteShareGroupOffsetsResponse> delete_start_offsets(
    AdminClient& client, const std::string& group, const std::set<std::string>& topics) {
  DeleteShareGroupOffsetsRequest request{group, {}};
  for (const std::string& topic : topics) {
    request.topics.push_back({topic});
  }
  return ask_to_change<DeleteShareGroupOffsetsResponse>(client, request);
}

}  // namespace kafka
