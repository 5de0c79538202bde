// Replication: who leads each partition and the quorum, and how far each replica is. All of it comes
// through Kafka's protocol, so any cluster can be shown:
//
//   leaders, in-sync replicas   Metadata (metadata_survey.h)
//   a replica's log end         ListOffsets with replica id -2, which followers answer too
//   the high watermark          ListOffsets as a consumer
//   the quorum                  DescribeQuorum through several brokers; the highest epoch is right
//   eligible leader replicas    DescribeTopicPartitions, for under-replicated partitions only
//   min.insync.replicas         DescribeConfigs, likewise
//   replicas that move          ListPartitionReassignments, likewise
//
// Thread: any but the server's. Concurrent calls run one after another.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "labs/console/cluster/metadata_survey.h"
#include "labs/console/cluster/topics.h"

namespace kraftlab::console {

using PartitionMetadata = kafka::MetadataResponse::MetadataResponsePartition;

inline bool is_under_replicated(const PartitionMetadata& partition) {
  return partition.leader_id < 0 || partition.isr_nodes.size() < partition.replica_nodes.size();
}

// The offsets that one node reported for its replicas.
struct NodeLogs {
  Offsets ends;
  Offsets high_watermarks;  // Only the partitions that the node leads have a high watermark.
  // Topic ids by name, because a deleted topic's name can be used again.
  std::map<std::string, kafka::Uuid> ids;
};

using EligibleReplicas = std::map<std::pair<std::string, int32_t>, std::vector<int32_t>>;
using MinInSync = std::map<std::string, int64_t>;  // min.insync.replicas by topic.

struct Move {
  std::vector<int32_t> adding;
  std::vector<int32_t> removing;
};
using Moves = std::map<std::pair<std::string, int32_t>, Move>;

struct ReplicationState {
  Survey survey;
  Moment oldest;  // A response from before this time is outdated.
  std::map<int32_t, QueryState<NodeLogs>> logs;
  json quorum;       // The quorum is null if no leader responds.
  json last_quorum;  // The latest quorum that was not null.
  std::optional<Refusal> quorum_refusal;
  EligibleReplicas eligible;
  MinInSync min_in_sync;
  Moves moves;
};

class Replication {
 public:
  Replication(KafkaCalls& client, std::vector<HostPort> bootstrap)
      : client_(client), survey_(client, std::move(bootstrap)) {}

  // Asks the nodes for the current state. `known` adds nodes that the caller knows of. Those in
  // `left_out` are not asked.
  ReplicationState look(const std::map<int32_t, HostPort>& known,
                        const std::set<int32_t>& left_out);
  // Finds out only which nodes respond. A broker forwards DescribeQuorum, and the controller
  // records that, so this gives the last known quorum while each controller that is no broker
  // responds itself.
  ReplicationState look_at_nodes();

 private:
  ReplicationState look(const std::map<int32_t, HostPort>& known, const std::set<int32_t>& left_out,
                        bool only_nodes);
  bool do_controllers_respond(const ReplicationState& state, Moment deadline);
  void ask_logs(const Survey& survey, const std::set<int32_t>& left_out);
  void ask_about_under_replicated(const Survey& survey);
  void take_quorum(ReplicationState& state, const std::vector<int32_t>& asked);

  KafkaCalls& client_;
  std::mutex mutex_;
  Moment looked_at_;
  MetadataSurvey survey_;
  Inquiries<NodeLogs> logs_;
  Inquiries<json> quorums_;
  Inquiries<int16_t> controllers_;  // The error code of each controller's ApiVersions response.
  Inquiries<EligibleReplicas> eligible_;
  Inquiries<MinInSync> min_in_sync_;
  Inquiries<Moves> moves_;
  json last_quorum_;
};

}  // namespace kraftlab::console
