// Fetcher: the worker that reads the assigned partitions of one broker.
//
// For each partition it finds a position if there is none (ListOffsets), checks after a leader
// change that the log still holds the position (OffsetForLeaderEpoch, KIP-320), and fetches.
#pragma once

#include <map>
#include <memory>

#include "broker/client/consumer/consumer_state.h"

namespace kafka {

class Fetcher {
 public:
  // The caller must hold state.mutex.
  Fetcher(ConsumerState& state, int32_t broker);
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;
  ~Fetcher() { stop(); }

  void stop() { worker_.stop(); }

 private:
  // A partition's state at the time when a request for it was built.
  struct Task {
    std::shared_ptr<AssignedPartition> partition;
    OffsetAndEpoch position;
    int64_t reset_timestamp = 0;
    int32_t leader_epoch = no_epoch;
  };
  using Tasks = std::map<TopicPartition, Task>;
  struct Plan {
    Tasks resets;
    Tasks validations;
    Tasks fetches;
    int64_t retry_ms = INT64_MAX;
  };

  void step();
  [[nodiscard]] Plan make_plan();
  [[nodiscard]] ToolResult<> reset_positions(const Tasks& tasks);
  [[nodiscard]] ToolResult<> validate_positions(const Tasks& tasks);
  [[nodiscard]] ToolResult<> fetch(const Tasks& tasks, int64_t retry_ms);
  void take(const TopicPartition& name, const Tasks& tasks,
            const FetchResponse::PartitionData& data);

  // Returns the partition, or null if it was reassigned or its fetch position has changed since the
  // request. The caller must hold the state's mutex.
  [[nodiscard]] AssignedPartition* if_unchanged(const TopicPartition& name, const Tasks& tasks);
  void handle_error(const TopicPartition& name, AssignedPartition& partition, int16_t code);
  void handle_lost_position(const TopicPartition& name, AssignedPartition& partition,
                            OffsetAndEpoch log_end);
  void back_off(AssignedPartition& partition) const;

  ConsumerState& state_;
  int32_t broker_;
  Worker worker_;
  Channel channel_;
  HostPort address_;
  RecordReader reader_;
  size_t fetch_turn_ = 0;
};

}  // namespace kafka
