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

  // The tool's thread calls these functions.
  [[nodiscard]] ToolResult<> commit_and_wait(PartitionOffsets offsets);
  void close();  // Makes the last automatic commit, and leaves the group.
  void stop() { worker_.stop(); }

  // The Membership calls these functions, on the worker's thread.
  [[nodiscard]] ConsumerState& state() { return state_; }
  [[nodiscard]] CoordinatorChannel& coordinator() { return coordinator_; }
  [[nodiscard]] PartitionSet assigned();
  void assign(const PartitionSet& added);
  // Starts revoking partitions. Call it again until it returns true, which means that poll() has
  // removed them and their offsets are committed.
  [[nodiscard]] bool revoke(const PartitionSet& revoked);
  // Drops all partitions without a commit, because other members may already own them.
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
  // Null if the tool reads one partition without joining the group.
  std::unique_ptr<Membership> membership_;
  int64_t next_commit_ms_;
  int64_t failures_ = 0;  // The number of consecutive failed steps.
  bool has_timed_out_ = false;

  // state_.mutex guards these two members.
  std::optional<PartitionOffsets> wanted_commit_;
  std::optional<ToolResult<>> commit_result_;
};

}  // namespace kafka
