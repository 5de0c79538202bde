// PlannedFaults: what a lab's planned faults (faults.h) do to a node itself:
// its disk, its clock, its groups. A node has one only when it may have such faults.
//
// Thread: the core thread.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "broker/base/batch_error.h"
#include "broker/evidence/faults.h"
#include "broker/evidence/impaired_files.h"

namespace kafka {

// In the node's log, if `rebalance` has found a stable group.
inline constexpr const char* planned_rebalance_words = "A planned fault begins a rebalance";

class PlannedFaults {
 public:
  explicit PlannedFaults(Files& disk) : files_(disk) {}

  Files& files() { return files_; }               // the node's, in place of `disk`
  int64_t clock_ms() const { return moved_ms_; }  // by how much the wall clock is wrong
  // Called at each check of retention. Once the clock has moved, it says whether retention and
  // compaction have caught up: since the last move and the last such answer, retention was checked,
  // and then there was nothing to compact (`compacted_ms`). The number is that of the move, from 1;
  // 0: not yet.
  int take_caught_up(int64_t now_ms, int64_t compacted_ms);
  bool take_rebalance() { return std::exchange(rebalance_, false); }
  // Whether a fault has refused a Produce request for good since the last call.
  bool take_lost_batches() { return std::exchange(has_lost_batches_, false); }
  std::optional<ErrorCode> refusal_of(uint64_t connection, uint64_t sequence) const {
    return refused_ == std::pair(connection, sequence) ? std::optional(refusal_) : std::nullopt;
  }
  BatchError batch_error_of(uint64_t connection, uint64_t sequence) const {
    return partly_refused_ == std::pair(connection, sequence) ? batch_error_ : BatchError();
  }

  // What a fault does before its request is handled.
  void begin(const Fault& fault) {
    if (fault.action == FaultAction::FailWrite) {
      files_.fail_next_write();
    } else if (fault.action == FaultAction::FailSync) {
      files_.fail_next_sync();
    } else if (fault.action == FaultAction::SlowDisk) {
      files_.slow_down(fault.by_ms);
    } else if (fault.action == FaultAction::MoveClock) {
      moved_ms_ += fault.by_ms;
      ++moves_;
    } else if (fault.action == FaultAction::Error && fault.api == ApiKey::Produce) {
      has_lost_batches_ = has_lost_batches_ || !is_retriable(fault.error);
    }
  }
  // At the end of the current event, so that the answer to the triggering request leaves first.
  void rebalance_groups() { rebalance_ = true; }
  // In place of handling that request.
  void refuse(uint64_t connection, uint64_t sequence, ErrorCode error) {
    refused_ = {connection, sequence};
    refusal_ = error;
  }
  // The rest of that Produce request is handled.
  void refuse_batch(uint64_t connection, uint64_t sequence, BatchError batch) {
    partly_refused_ = {connection, sequence};
    batch_error_ = batch;
  }

 private:
  ImpairedFiles files_;
  int64_t moved_ms_ = 0;
  int moves_ = 0;  // of the clock
  int checked_move_ = 0;
  int64_t checked_ms_ = 0;
  bool rebalance_ = false;  // at the end of the event
  bool has_lost_batches_ = false;
  std::optional<std::pair<uint64_t, uint64_t>> refused_;  // the latest: it is dispatched next
  ErrorCode refusal_ = ErrorCode::None;
  std::optional<std::pair<uint64_t, uint64_t>> partly_refused_;  // likewise
  BatchError batch_error_;
};

inline int PlannedFaults::take_caught_up(int64_t now_ms, int64_t compacted_ms) {
  if (std::exchange(checked_move_, moves_) != moves_) {
    checked_ms_ = now_ms;
    return 0;
  }
  if (compacted_ms <= checked_ms_) {
    return 0;
  }
  checked_ms_ = now_ms;
  return moves_;
}

}  // namespace kafka
