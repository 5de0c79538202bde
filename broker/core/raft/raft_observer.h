// RaftObserver: is told what a node does in the quorum, at the moment when it happens. It changes
// nothing. Raft reports roles and votes, and Kraft reports the log.
#pragma once

#include <cstdint>
#include <span>

#include "broker/core/raft/raft_messages.h"

namespace kafka {

class Raft;

class RaftObserver {
 public:
  virtual ~RaftObserver() = default;

  // Called when the role, the epoch, the leader, the vote or the votes received may have changed.
  virtual void on_role(const Raft& raft) = 0;
  virtual void on_vote(const Raft& raft, const VoteRequest& request,
                       const VoteResponse& response) = 0;

  virtual void on_append(std::span<const uint8_t> batches) = 0;
  virtual void on_commit(int64_t high_watermark) = 0;
  virtual void on_truncate(int64_t end_offset) = 0;
  // Called when the leader's snapshot has replaced the whole log.
  virtual void on_snapshot(int64_t end_offset) = 0;
};

}  // namespace kafka
