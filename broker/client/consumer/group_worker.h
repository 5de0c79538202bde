// GroupWorker: the worker that talks to the group coordinator. It keeps the membership, looks up
// committed offsets and commits, also while the tool waits for its output.
#pragma once

#include <memory>
#include <optional>

#include "broker/client/consumer/membership.h"

namespace kafka {

class GroupWorker {
 public:
  explicit GroupWorker(ConsumerState& state);
  GroupWorker(const GroupWorker&) = delete;
  GroupWorker& operator=(const GroupWorker&) = delete;
  ~GroupWorker() { stop(); }

  // For the tool's thread.
  [[nodiscard]] ToolResult<> commit_and_wait(PartitionOffsets offsets);
  void close();  // commits automatically for the last time, and leaves the group
  void stop() { worker_.stop(); }

  // For the membership.
  [[nodiscard]] ConsumerState& state() { return state_; }
  [[nodiscard]] CoordinatorChannel& coordinator() { return coordinator_; }
  [[nodiscard]] PartitionSet assigned();
  void assign(const PartitionSet& added);
  // False until poll() has given the partitions up and their offsets are committed: call it again.
  [[nodiscard]] bool revoke(const PartitionSet& revoked);
  // Others may own the partitions already, so nothing is committed.
  void lose_partitions();

 private:
  void step();
  [[nodiscard]] ToolResult<int64_t> keep_membership();
  [[nodiscard]] ToolResult<> fetch_committed();
  void serve_commits();
  [[nodiscard]] PartitionOffsets processed_offsets();
  void auto_commit(const PartitionOffsets& offsets, int64_t retry_for_ms);
  [[nodiscard]] ToolResult<> commit(const PartitionOffsets& offsets, int64_t retry_for_ms);
  [[nodiscard]] ToolResult<> send_commit(const PartitionOffsets& offsets);

  ConsumerState& state_;
  Worker worker_;
  CoordinatorChannel coordinator_;
  std::unique_ptr<Membership> membership_;  // null if the tool chose its partition itself
  int64_t next_commit_ms_;
  int64_t failures_ = 0;  // in a row
  bool has_timed_out_ = false;

  // The state's lock guards these.
  std::optional<PartitionOffsets> wanted_commit_;
  std::optional<ToolResult<>> commit_result_;
};

}  // namespace kafka
