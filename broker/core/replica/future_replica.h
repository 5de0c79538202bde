// FutureReplica: moves a replica to another log directory of the same broker (KIP-113). The log is
// copied while clients use it. When the copy is complete, it replaces the original.
//
//   /a/orders-0                              0 ........................ 940   is read and written
//   /b/orders-0.<32 hex digits>-future       0 ............. 510              follows
//
// Meanwhile the original may be truncated (it follows a new leader), may lose its oldest records
// (retention, DeleteRecords) or may start again. follow() does the same to the copy. After that
//
//   - the copy is a prefix of the original, with the same log start, and
//   - next() returns the next records, and append() appends them.
//
// Pure. node/storage/directory_moves.h decides who reads and when; node/storage/storage_moves.cc
// names the files.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "broker/core/log/log.h"
#include "protocol/result.h"

namespace kafka {

class FutureReplica {
 public:
  explicit FutureReplica(std::unique_ptr<Log> log) : log_(std::move(log)) {}

  Log& log() { return *log_; }
  const Log& log() const { return *log_; }
  std::unique_ptr<Log> take_log() { return std::move(log_); }

  Result<> follow(Log& original, TimeMs now_ms);

  int64_t lag(const Log& original) const {
    return original.log_end_offset() - log_->log_end_offset();
  }

  // The target of an append. Any other change to one of the logs makes it invalid.
  struct Portion {
    FileSlice records;
    int64_t offset = no_offset;
    int64_t log_end_offset = no_offset;  // of the original, when it was read
    uint32_t truncations = 0;            // of the original
  };
  // At least one batch, and at most bytes_max beyond it. Call it after follow(), if there is a lag.
  Result<Portion> next(Log& original, int32_t bytes_max);
  bool fits(const Portion& portion, const Log& original) const {
    return portion.offset == log_->log_end_offset() &&
           portion.truncations == original.truncations();
  }
  Result<> append(std::span<const uint8_t> records, TimeMs now_ms);

  int64_t unsynced_bytes() const { return unsynced_bytes_; }
  Result<FlushJob> prepare_flush();

  // The copy was complete once: the missing records are newer, and still in memory.
  bool was_at_end = false;
  // The copy was fsynced at that time.
  bool was_synced = false;
  // The controller was told that this directory holds the replica (KIP-858).
  bool announced = false;

 private:
  Result<> cut_what_differs(Log& original);
  void take_config(const LogConfig& config);

  std::unique_ptr<Log> log_;
  std::optional<uint32_t> compared_;  // truncations of the original when the two were compared
  int64_t unsynced_bytes_ = 0;
  int32_t largest_append_bytes_ = 0;
};

}  // namespace kafka
