// EvidenceEvents: records changes of the broker's own state (state.h): log ends and high watermarks,
// leaders and in-sync replicas, the quorum's leader, who reads what in groups (group_changes.h). It
// records each at the end of the event that changed it; a duplicate batch and a truncation at once. It
// exists only with a recorder.
//
// Thread: the core thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/replica/partition.h"
#include "broker/evidence/recorder.h"
#include "broker/evidence/state.h"

namespace kafka {

class EvidenceEvents final : public ReplicaObserver {
 public:
  explicit EvidenceEvents(EvidenceRecorder& recorder) : recorder_(recorder) {}

  void on_moved(const Partition& partition);
  // KIP-966: `eligible` replicas are outside the ISR, and may lead all the same.
  void on_role(const Partition& partition, const std::vector<int32_t>& eligible);
  void forget(const TopicIdPartition& partition) { written_.erase(partition); }
  void on_duplicate(const Partition& partition, const BatchView& batch,
                    const AppendInfo& original) override;
  void on_truncated(const Partition& partition, int64_t before,
                    const OffsetAndEpoch& leader_end) override;
  void on_quorum(int32_t leader, int32_t epoch);
  void on_groups(const std::vector<evidence::GroupState>& changed);  // group_changes.h
  // This node asked another one, and the answer never came.
  void on_unanswered(const std::string& client_id, int32_t correlation_id);
  // Everything again, as it is now; of the groups those that this broker still coordinates.
  void repeat(const std::function<bool(const std::string& group)>& is_coordinated);

 private:
  struct Written {
    evidence::LogState log;
    evidence::LeaderState leader;
    evidence::PartitionLayout layout;
    size_t segment_count = 0;
  };

  Written& written_of(const Partition& partition);
  void note_layout(const Partition& partition, Written& written);

  EvidenceRecorder& recorder_;
  std::unordered_map<TopicIdPartition, Written> written_;
  evidence::QuorumState quorum_;
  std::unordered_map<std::string, evidence::GroupState> written_of_groups_;
};

}  // namespace kafka
