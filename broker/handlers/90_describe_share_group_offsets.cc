// DescribeShareGroupOffsets: the start offsets of share groups (KIP-932); without a list of topics, of
// all partitions that a group has state for. The share coordinators know them. -1: there is none yet.
//
//   v1  lag: the high watermark, less the start offset and the finished records above it (KIP-1226)
#include "protocol/api/90_describe_share_group_offsets.h"

#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"
#include "broker/handlers/share_requests.h"
#include "broker/node/coordinators/share_state_calls.h"
#include "broker/node/rpc/ask_broker.h"
#include "broker/node/scheduling/answers.h"
#include "protocol/api/02_list_offsets.h"

namespace kafka {

namespace {

using AskedShareGroup = DescribeShareGroupOffsetsRequest::DescribeShareGroupOffsetsRequestGroup;
using ShareOffsets = DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponseGroup;
using ShareOffset = DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponsePartition;
using TellShareOffset = std::function<void(const ShareOffset&)>;

constexpr size_t share_offsets_at_once = 64;

// The group's answer, with partitions that have no offsets yet. `room`: partitions left for the request.
Result<ShareOffsets> partitions_to_describe(Node& node, const Access& access,
                                            AskedShareGroup& asked, int64_t& room) {
  TRY(check_share_groups_enabled(node));
  TRY(access.check(ResourceType::Group, asked.group_id));
  if (!asked.topics) {
    auto stateful = TRY(node.groups().share_partitions(asked.group_id));
    asked.topics.emplace();
    for (const TopicImage* topic : stateful.topics(node.image())) {
      std::set<int32_t>& indexes = stateful.initialized[topic->id];
      indexes.merge(stateful.initializing[topic->id]);
      if (!indexes.empty() && access.allows(ResourceType::Topic, topic->name)) {
        asked.topics->push_back({topic->name, {indexes.begin(), indexes.end()}});
      }
    }
  }
  ShareOffsets group;
  const auto topics = std::move(*asked.topics);
  for (const auto& [name, indexes] : topics) {
    room -= 1 + std::ssize(indexes);
    if (room < 0) {
      return fail(ErrorCode::InvalidRequest, "The request names too many partitions.");
    }
    const TopicImage* topic =
        access.allows(ResourceType::Topic, name) ? node.image().topic(name) : nullptr;
    group.topics.push_back({name, topic != nullptr ? topic->id : Uuid()});
    for (const int32_t index : indexes) {
      group.topics.back().partitions.push_back({index});
    }
  }
  return group;
}

void add_lag(Node& node, const std::string& topic, const SummarizeShareState::Answer& summary,
             TellShareOffset tell) {
  constexpr int64_t latest_timestamp = -1;
  const ListOffsetsRequest request{
      .replica_id = -1, .topics = {{topic, {{summary.partition, no_epoch, latest_timestamp}}}}};
  ask_broker<ListOffsetsRequest, ListOffsetsResponse>(
      node, leading_broker(node.image(), topic, summary.partition), "share-lag", request,
      node.config().request_timeout_ms, [summary, tell](const Result<ListOffsetsResponse>& listed) {
        if (!listed || listed->topics.empty() || listed->topics[0].partitions.empty()) {
          return tell(response_with<ShareOffset>(explained({ErrorCode::LeaderNotAvailable})));
        }
        const auto& end = listed->topics[0].partitions[0];
        if (end.error_code != 0) {
          return tell(response_with<ShareOffset>(explained({ErrorCode{end.error_code}})));
        }
        tell({.start_offset = summary.start_offset,
              .leader_epoch = summary.leader_epoch,
              .lag = end.offset - summary.start_offset - summary.delivery_complete_count});
      });
}

void look_up_share_offset(Node& node, const Access& access, const std::string& group_id,
                          const std::string& name, int32_t index, TellShareOffset tell) {
  if (const Result<> allowed = access.check(ResourceType::Topic, name); !allowed) {
    auto denied = response_with<ShareOffset>(explained(allowed.error()));
    denied.start_offset = no_offset;
    tell(denied);
    return;
  }
  const TopicImage* topic = node.image().topic(name);
  if (topic == nullptr || topic->partition(index) == nullptr || group_id.empty()) {
    return tell({.start_offset = no_offset});
  }
  ask_share_coordinator<SummarizeShareState>(
      node, {group_id, {topic->id, index}}, {},
      [&node, name, tell](const Result<SummarizeShareState::Answer>& summary) {
        if (!summary) {
          tell(response_with<ShareOffset>(summary.error()));
        } else if (summary->start_offset < 0 || summary->delivery_complete_count < 0) {
          tell({.start_offset = summary->start_offset, .leader_epoch = summary->leader_epoch});
        } else {
          add_lag(node, name, *summary, tell);
        }
      });
}

Task describe_share_offsets(Node& node, ReplyTo to, Access access,
                            DescribeShareGroupOffsetsRequest request) {
  DescribeShareGroupOffsetsResponse response;
  Answers<ShareOffset> answers;
  int64_t room = offsets_per_commit_max;
  for (AskedShareGroup& asked : request.groups) {
    co_await node.turns().pause();
    auto listed = partitions_to_describe(node, access, asked, room);
    ShareOffsets& group = response.groups.emplace_back(
        listed ? std::move(*listed) : response_with<ShareOffsets>(listed.error()));
    if (!listed && listed.error().code == ErrorCode::GroupAuthorizationFailed) {
      group.error_message.reset();
    }
    group.group_id = std::move(asked.group_id);
    for (auto& topic : group.topics) {
      for (const ShareOffset& partition : topic.partitions) {
        look_up_share_offset(node, access, group.group_id, topic.topic_name,
                             partition.partition_index, answers.expect());
        if (answers.missing() >= share_offsets_at_once || &partition == &topic.partitions.back()) {
          co_await answers.all(node.turns());
        }
      }
      for (ShareOffset& partition : topic.partitions) {
        const int32_t index = partition.partition_index;
        partition = std::move(answers.next());
        partition.partition_index = index;
        partition.lag = to.api_version >= 1 ? partition.lag : -1;
      }
    }
  }
  node.reply(to, response);
}

}  // namespace

void handle_describe_share_group_offsets(Node& node, Request& request) {
  if (auto message = node.decode_or_close<DescribeShareGroupOffsetsRequest>(request)) {
    node.in_turns(
        request.reply_to,
        describe_share_offsets(node, request.reply_to, Access(node, request), std::move(*message)));
  }
}

}  // namespace kafka
