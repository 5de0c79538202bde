// IsrChanges: sends the ISR proposals of this broker's partitions to the controller.
//
// One AlterPartition is in flight at a time. The first proposal leaves at once, alone. Proposals
// that are made meanwhile go together in the next request. A proposal stays until the controller
// answers it or newer metadata replaces it. A lost request is sent again. That does no harm,
// because each proposal names the partition epoch that it is based on.
//
// Pure: next() returns the next request, on_response() and on_failure() take the result.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/core/replica/replica_table.h"
#include "protocol/api/56_alter_partition.h"

namespace kafka {

class IsrChanges {
 public:
  static constexpr int64_t retry_ms = 50;
  static constexpr int64_t proposals_max = 1000;  // in one request

  explicit IsrChanges(ReplicaTable& replicas) : replicas_(replicas) {}

  // Checks partitions where a follower caught up, after each event; and, from time to time, whether
  // followers lag.
  void look_at_waiting(int64_t now_ms);
  void look_for_laggards(int64_t now_ms);

  std::optional<AlterPartitionRequest> next(int64_t now_ms);
  int64_t next_deadline_ms() const;  // INT64_MAX: none

  void on_response(const AlterPartitionResponse& response, int64_t now_ms);
  void on_failure(int64_t now_ms);

  // One line for each ISR that changed since the last call.
  std::vector<std::string> take_notes();

 private:
  void consider(Partition& partition, bool shrink, int64_t now_ms);
  void settle(const Uuid& topic_id, const AlterPartitionResponse::PartitionData& answer,
              int64_t now_ms);

  ReplicaTable& replicas_;
  std::set<TopicIdPartition> wanted_;     // proposals to be sent
  std::set<TopicIdPartition> under_way_;  // in the request that was sent
  int64_t retry_at_ms_ = 0;
  std::vector<std::string> notes_;
};

}  // namespace kafka
