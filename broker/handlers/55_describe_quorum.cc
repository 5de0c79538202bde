// DescribeQuorum: the metadata quorum: leader, epoch, high watermark, and how far each voter and
// observer is (KIP-595). Only the leader can answer; brokers pass the question on to it.
//
// Whoever does not lead says so with what it knows beside the error: who leads, who votes and
// where. (Apache Kafka: the error alone.) A broker that finds no leader in time answers
// BROKER_NOT_AVAILABLE, which clients do not retry, and a sentence. Apache Kafka's never does:
// clients give up before.
//
//   v1  when each replica last fetched and was caught up (KIP-836)
//   v2  directory ids, listeners of the voters, error messages (KIP-853)
#include "protocol/api/55_describe_quorum.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/controller/kraft.h"
#include "broker/core/controller/topic_name.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {
namespace {

using QuorumPartition = DescribeQuorumResponse::PartitionData;

constexpr int16_t with_directories = 2;

// The wall clock's time of something that happened then by the steady clock; -1: never.
int64_t date_of(int64_t then_ms, TimeMs now_ms) {
  return then_ms < 0 ? -1 : now_ms.wall - (now_ms - then_ms);
}

void add_replicas(Node& node, int16_t version, QuorumPartition& partition) {
  const TimeMs now_ms = node.now_ms();
  for (const ReplicaProgress& replica : node.kraft().raft().replicas(now_ms)) {
    auto& state = replica.is_voter ? partition.current_voters.emplace_back()
                                   : partition.observers.emplace_back();
    state.replica_id = replica.key.id;
    if (version >= with_directories) {
      state.replica_directory_id = replica.key.directory_id;
    }
    state.log_end_offset = replica.log_end_offset;
    state.last_fetch_timestamp = date_of(replica.last_fetch_ms, now_ms);
    state.last_caught_up_timestamp = date_of(replica.last_caught_up_ms, now_ms);
  }
}

std::string who_leads(const Raft& raft) {
  return raft.leader_id() < 0
             ? fmt::format("The metadata quorum has no leader in epoch {}.", raft.epoch())
             : fmt::format("Node {} leads the metadata quorum in epoch {}.", raft.leader_id(),
                           raft.epoch());
}

void describe_from_afar(const Raft& raft, int16_t version, QuorumPartition& partition) {
  partition.error_message = who_leads(raft);
  partition.leader_id = raft.leader_id();
  partition.leader_epoch = raft.epoch();
  partition.high_watermark = raft.high_watermark();
  for (const auto& [id, voter] : raft.voters()) {
    auto& state = partition.current_voters.emplace_back();
    state.replica_id = id;
    state.log_end_offset = -1;
    if (version >= with_directories) {
      state.replica_directory_id = voter.directory_id;
    }
  }
}

// Like Apache Kafka, which answers for the one partition that there is when nothing else is asked
// for.
bool asks_for_quorum(const DescribeQuorumRequest& request) {
  return request.topics.size() == 1 && request.topics[0].topic_name == metadata_topic &&
         request.topics[0].partitions.size() == 1 &&
         request.topics[0].partitions[0].partition_index == 0;
}

QuorumPartition described_partition(Node& node, int16_t version, bool known, int32_t index) {
  const Raft& raft = node.kraft().raft();
  QuorumPartition partition;
  partition.partition_index = index;
  if (!known || !raft.is_leader()) {
    const ErrorCode code =
        known ? ErrorCode::NotLeaderOrFollower : ErrorCode::UnknownTopicOrPartition;
    partition.error_code = static_cast<int16_t>(code);
    partition.error_message = describe(code);
    if (known) {
      describe_from_afar(raft, version, partition);
    }
    return partition;
  }
  partition.leader_id = raft.leader_id();
  partition.leader_epoch = raft.epoch();
  partition.high_watermark = raft.high_watermark();
  add_replicas(node, version, partition);
  return partition;
}

Task describe_quorum(Node& node, ReplyTo to, DescribeQuorumRequest request, bool asks_controller) {
  DescribeQuorumResponse response;
  const bool known = asks_for_quorum(request);
  for (const auto& topic : request.topics) {
    auto& answer = response.topics.emplace_back();
    answer.topic_name = topic.topic_name;
    for (const auto& partition : topic.partitions) {
      co_await node.turns().pause();
      answer.partitions.push_back(
          described_partition(node, to.api_version, known, partition.partition_index));
    }
  }
  const Raft& raft = node.kraft().raft();
  if (!asks_controller && !raft.is_leader()) {
    response.error_code = static_cast<int16_t>(ErrorCode::BrokerNotAvailable);
    response.error_message =
        raft.leader_id() < 0
            ? who_leads(raft)
            : fmt::format("Node {}, the last known leader of the metadata quorum, does not answer.",
                          raft.leader_id());
  }
  const bool any_known = !response.topics.empty() && !response.topics[0].partitions.empty() &&
                         !response.topics[0].partitions[0].current_voters.empty();
  if (to.api_version >= with_directories && any_known) {
    for (const auto& [id, voter] : raft.voters()) {
      auto& described = response.nodes.emplace_back();
      described.node_id = id;
      for (const VoterEndpoint& endpoint : voter.endpoints) {
        described.listeners.push_back({endpoint.listener, endpoint.host, endpoint.port});
      }
    }
  }
  node.reply(to, response);
}

}  // namespace

void handle_describe_quorum(Node& node, Request& request) {
  auto message = node.decode_or_close<DescribeQuorumRequest>(request);
  if (message) {
    node.in_turns(request.reply_to, describe_quorum(node, request.reply_to, std::move(*message),
                                                    request.caller->is_controller_listener));
  }
}

}  // namespace kafka
