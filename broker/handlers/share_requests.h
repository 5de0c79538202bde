// What the handlers of share groups (KIP-932) have in common.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/group/output.h"
#include "broker/core/share/limits.h"
#include "broker/handlers/access.h"
#include "broker/handlers/controller_decision.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/node/coordinators/share_partitions.h"

namespace kafka {

// UNSUPPORTED_VERSION unless share.version is at least 1.
Result<> check_share_groups_enabled(const Node& node);

// The decoded request; nothing if it is malformed, or was refused because share groups are disabled.
template <class Question, class Answer>
std::optional<Question> decode_share_request(Node& node, const Request& request) {
  auto message = node.decode_or_close<Question>(request);
  if (const Result<> enabled = check_share_groups_enabled(node); message && !enabled) {
    node.reply(request.reply_to, response_with<Answer>(enabled.error()));
    return std::nullopt;
  }
  return message;
}

// ---- ShareFetch and ShareAcknowledge

Result<ShareMemberKey> share_member_of(const std::optional<std::string>& group_id,
                                       const std::optional<std::string>& member_id);

// The partition, if the client may read it and this broker leads it.
Result<Partition*> find_led_partition(Node& node, const Access& access, const TopicIdPartition& id);

// Every partition that a request names, with its acknowledgements, if any.
using Acknowledgements = std::map<TopicIdPartition, std::vector<Acknowledgement>>;

Result<Acknowledgements> take_acknowledgements(auto& topics) {
  Acknowledgements all;
  for (auto& topic : topics) {
    for (auto& partition : topic.partitions) {
      auto& ranges = all[{topic.topic_id, partition.partition_index}];
      if (all.size() > share_session_partitions_max ||
          ranges.size() + partition.acknowledgement_batches.size() > share_records_in_flight_max) {
        return fail(ErrorCode::InvalidRequest, "The request names too many partitions or offsets.");
      }
      for (auto& range : partition.acknowledgement_batches) {
        ranges.push_back(
            {range.first_offset, range.last_offset, std::move(range.acknowledge_types)});
      }
    }
  }
  return all;
}

void acknowledge(Node& node, const Access& access, const ShareMemberKey& member,
                 const Acknowledgements::value_type& of_partition, bool may_renew,
                 SharePartitions::Done done);

void close_share_session(Node& node, const ShareMemberKey& member);

// Adds a partition to a response; those of one topic must follow each other. With `is_elsewhere`, it
// names the leader.
template <class Response>
void add_share_partition(Node& node, const ReplyTo& to, const TopicIdPartition& id,
                         typename Response::PartitionData data, bool is_elsewhere,
                         Response& response) {
  data.partition_index = id.partition;
  const TopicImage* topic = node.image().topic(id.topic_id);
  if (is_elsewhere && topic != nullptr) {
    data.current_leader = {no_leader, no_epoch};
    add_current_leader(node, to, 0, topic->partition(id.partition), data, response);
  }
  if (response.responses.empty() || response.responses.back().topic_id != id.topic_id) {
    response.responses.push_back({id.topic_id});
  }
  response.responses.back().partitions.push_back(std::move(data));
}

}  // namespace kafka
