// OffsetCommit: a group stores how far it has read. The broker answers once the offsets are in
// __consumer_offsets.
//
// Topics and partitions that do not exist are refused one by one (UNKNOWN_TOPIC_OR_PARTITION). The
// group accepts the rest from a member of its generation. An empty group also accepts a commit
// without a member id and with generation -1 (an admin client, a self-assigned consumer).
//
//   v2-4  retention_time_ms: how long this commit is to be kept    v5  gone again (KIP-211)
//   v9  GROUP_ID_NOT_FOUND instead of ILLEGAL_GENERATION for an unknown group
//   v9  GROUP_ID_NOT_FOUND for a group nobody knows, where ILLEGAL_GENERATION was
//   v10  topic ids instead of names (KIP-848): UNKNOWN_TOPIC_ID
#include "broker/handlers/08_offset_commit.h"

#include <string>
#include <utility>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"
#include "broker/handlers/access.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/topic_portions.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

using OffsetCommitRequestTopic = OffsetCommitRequest::OffsetCommitRequestTopic;
using OffsetCommitResponseTopic = OffsetCommitResponse::OffsetCommitResponseTopic;

void refuse_commit(OffsetCommitResponse& response, const OffsetCommitRequestTopic& topic,
                   ErrorCode error) {
  if (topic.partitions.empty()) {
    return;
  }
  if (response.topics.empty() || response.topics.back().name != topic.name ||
      response.topics.back().topic_id != topic.topic_id) {
    auto& answer = response.topics.emplace_back();
    answer.name = topic.name;
    answer.topic_id = topic.topic_id;
  }
  OffsetCommitResponseTopic& answer = response.topics.back();
  for (const auto& partition : topic.partitions) {
    answer.partitions.push_back({partition.partition_index, static_cast<int16_t>(error)});
  }
}

// Splits the request: partitions that exist and may be read stay, the others are answered.
void refuse_unknown(const MetadataImage& image, const Access& access, const ReplyTo& to,
                    OffsetCommitRequest& request, OffsetCommitResponse& response) {
  const bool in_transaction = to.api_key == static_cast<int16_t>(ApiKey::TxnOffsetCommit);
  const bool by_id = to.api_version >= (in_transaction ? 6 : 10);
  std::vector<OffsetCommitRequestTopic> known;
  for (OffsetCommitRequestTopic& topic : request.topics) {
    if (const Result<> allowed = access.check_topic(topic.name, topic.topic_id); !allowed) {
      refuse_commit(response, topic, allowed.error().code);
      continue;
    }
    const TopicImage* found = by_id ? image.topic(topic.topic_id) : image.topic(topic.name);
    if (found == nullptr) {
      refuse_commit(response, topic,
                    by_id ? ErrorCode::UnknownTopicId : ErrorCode::UnknownTopicOrPartition);
      continue;
    }
    OffsetCommitRequestTopic there{found->name, found->id, {}};
    OffsetCommitRequestTopic missing{found->name, found->id, {}};
    for (auto& partition : topic.partitions) {
      OffsetCommitRequestTopic& side =
          found->partition(partition.partition_index) != nullptr ? there : missing;
      side.partitions.push_back(std::move(partition));
    }
    refuse_commit(response, missing, ErrorCode::UnknownTopicOrPartition);
    if (!there.partitions.empty()) {
      known.push_back(std::move(there));
    }
  }
  request.topics = std::move(known);
}

void commit_known(Node& node, KnownOffsets offsets, const CommitOffsets& commit) {
  if (offsets.request.topics.empty()) {
    answer_offsets(node, std::move(offsets));
  } else {
    commit(node, std::move(offsets));
  }
}

Task commit_in_turns(Node& node, Access access, KnownOffsets job, CommitOffsets commit) {
  auto& [by, request, response] = job;
  std::vector<OffsetCommitRequestTopic> known;
  size_t offsets = 0;
  for (TopicPortions portions(std::move(request.topics)); !portions.empty();) {
    co_await node.turns().pause();
    request.topics = portions.take();
    refuse_unknown(node.image(), access, by.reply_to, request, response);
    for (auto& topic : request.topics) {
      offsets += topic.partitions.size();
      known.push_back(std::move(topic));
    }
  }
  if (offsets > offsets_per_commit_max) {
    for (const auto& topic : std::exchange(known, {})) {
      co_await node.turns().pause();
      refuse_commit(response, topic, ErrorCode::InvalidCommitOffsetSize);
    }
  }
  request.topics = std::move(known);
  commit_known(node, std::move(job), commit);
}

}  // namespace

void answer_offsets(Node& node, KnownOffsets offsets) {
  GroupOutput output;
  output.reply(GroupReply{offsets.by.reply_to, std::move(offsets.response)});
  node.run(std::move(output));
}

void commit_to_group(Node& node, KnownOffsets offsets) {
  node.run(node.groups().commit_offsets(offsets.request, std::move(offsets.response), offsets.by,
                                        node.now_ms()));
}

void commit_known_offsets(Node& node, const Request& request, OffsetCommitRequest message,
                          const CommitOffsets& commit) {
  const ReplyTo& to = request.reply_to;
  KnownOffsets offsets{
      {to, {java_address(request.caller->peer_host), to.connection_id}}, std::move(message), {}};
  if (is_long(offsets.request.topics)) {
    node.in_turns(to, commit_in_turns(node, Access(node, request), std::move(offsets), commit));
    return;
  }
  refuse_unknown(node.image(), Access(node, request), to, offsets.request, offsets.response);
  commit_known(node, std::move(offsets), commit);
}

void handle_offset_commit(Node& node, Request& request) {
  if (auto message = node.decode_or_close<OffsetCommitRequest>(request)) {
    commit_known_offsets(node, request, std::move(*message), commit_to_group);
  }
}

}  // namespace kafka
