// SharePartition: which records of a partition a share group has finished, and which members hold
// the others (KIP-932). The partition's leader keeps one for each group.
//
//                 fetch: delivery count + 1                accept
//   Available  ----------------------------->  Acquired  ---------->  Acknowledged
//       ^                                        |   |
//       +----------------------------------------+   +------------->  Archived
//        release, the lock expires,                   reject, or a release after the
//        or the member's session ends                 last allowed delivery
//
// If the group has a dead-letter topic, such a record is first Archiving (dead_letters.h).
//
//            start offset              end offset
//   finished      |  in flight: in any state  |  never delivered
//
// Rules:
//   - One member at a time holds a record, and only that member can acknowledge it.
//   - The start offset passes a record when it is finished and the share coordinator has stored that,
//     or when the log has deleted it.
//   - No new record is delivered while share.partition.max.record.locks records are in flight. So
//     one unfinished record stops the partition until its lock expires.
//   - Records that failed often are delivered in smaller portions, and alone the last time. So a record
//     that crashes its consumer does not use up the deliveries of its neighbors.
//
// When a write to the coordinator fails, Apache Kafka undoes the acknowledgement. Here the member gets
// the same error, but the change stays and is written again.
//
// Pure. Thread: the core thread. Note: notes/share_groups.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/share/dead_letters.h"
#include "broker/core/share/settings.h"
#include "broker/core/share/state.h"
#include "protocol/api/78_share_fetch.h"

namespace kafka {

// Gap: the offset has no record for the application. Renew: the member needs more time (KIP-1222).
enum class AcknowledgeType : int8_t { Gap = 0, Accept = 1, Release = 2, Reject = 3, Renew = 4 };

// A range of offsets with one type for all of them, or one for each.
using Acknowledgement = ShareFetchRequest::AcknowledgementBatch;

// INVALID_REQUEST unless the ranges ascend and their types fit them.
Result<> check_acknowledgements(std::span<const Acknowledgement> ranges, bool may_renew);

// What one fetch asks of one partition, and what it has got so far.
struct Acquisition {
  std::string_view member_id;
  int64_t now_ms = 0;
  int64_t records_left = 0;
  int32_t range_size = INT32_MAX;  // an entry of `acquired` takes no more batches at this size
  bool exact = false;              // stop at `records_left` even inside a batch (KIP-1206)
  bool retrying = false;           // it has records that failed often, and takes no others
  std::vector<ShareFetchResponse::AcquiredRecords> acquired = {};
};

class SharePartition {
 public:
  // Continues from what the share coordinator has stored.
  SharePartition(int64_t start_offset, std::span<const StateBatch> stored);

  int64_t start_offset() const { return start_offset_; }
  int64_t end_offset() const { return end_offset_; }

  // ---- delivering
  // The first offset at or after `from` that a fetch may acquire; nullopt: too many are in flight.
  std::optional<int64_t> next_available(int64_t from, const DeliverySettings& settings) const;
  // Locks available records of the batch [first, end). False: none.
  bool acquire(int64_t first, int64_t end, Acquisition& fetch, const DeliverySettings& settings);
  // Call it after the last batch of a fetch.
  void finish(const Acquisition& fetch);
  // The log has nothing to deliver in [first, end): it was compacted or aborted.
  void archive(int64_t first, int64_t end);
  // Forgets the records that the log has deleted, even if a member holds them. It stops at a
  // record that is Archiving.
  void advance_to(int64_t log_start_offset);

  // ---- finishing
  // All of the ranges or none. INVALID_RECORD_STATE: the member does not hold one of the records.
  Result<> acknowledge(std::string_view member_id, std::span<const Acknowledgement> ranges,
                       int64_t now_ms, const DeliverySettings& settings);
  void release_all_of(std::string_view member_id, const DeliverySettings& settings);
  void expire_locks(int64_t now_ms, const DeliverySettings& settings);
  int64_t next_lock_expiry_ms() const;  // no_deadline: nothing is locked

  // ---- dead letters
  // The first records that the share coordinator has stored as Archiving, in the order of offsets.
  std::vector<DeadLetter> due_dead_letters(const DeliverySettings& settings) const;
  // Archives records whose dead letters are written, or have failed for good.
  void finish_archiving(std::span<const DeadLetter> letters);

  // ---- storing; one write at a time
  struct Write {
    int64_t start_offset = no_offset;
    int32_t finished_count = 0;  // above the start offset: they do not count as lag (KIP-1226)
    std::vector<StateBatch> batches;
    uint64_t changes = 0;
  };
  bool has_unstored_changes() const { return stored_changes_ < changes_; }
  Write next_write() const;
  void stored(uint64_t changes_of_write);

 private:
  // Consecutive offsets that are in the same state.
  struct Run {
    DeliveryState state = DeliveryState::Available;
    int16_t delivery_count = 0;
    std::string holder = {};
    int64_t locked_until_ms = no_deadline;
    int64_t portion = 1;  // how many records its first delivery had
    uint64_t change = 0;  // the value of changes_ that the coordinator needs for it; 0: none
    // Why it is Archiving. The share coordinator does not store that.
    std::optional<DeadLetter::Cause> cause = {};

    bool is_finished() const {
      return state == DeliveryState::Acknowledged || state == DeliveryState::Archived;
    }
    friend bool operator==(const Run&, const Run&) = default;
  };
  using Runs = std::map<int64_t, Run>;  // by first offset; each ends where the next begins

  int64_t end_of(Runs::const_iterator run) const;
  Runs::const_iterator run_at(int64_t offset) const;
  Runs::iterator split_at(int64_t offset);
  void extend_to(int64_t end);
  void admit(int64_t end, const Acquisition& fetch, const DeliverySettings& settings);
  void lock(Runs::iterator run, bool begins_batch, Acquisition& fetch, int32_t duration_ms);
  Result<> check_holder(std::string_view member_id, const Acknowledgement& range) const;
  void apply(AcknowledgeType type, int64_t first, int64_t end, int64_t now_ms,
             const DeliverySettings& settings);
  void release(Run& run, const DeliverySettings& settings);
  void give_up(Run& run, DeadLetter::Cause cause, const DeliverySettings& settings);
  void settle(Run& run, DeliveryState state);
  void tidy();

  int64_t start_offset_;
  int64_t end_offset_;
  Runs runs_;
  uint64_t changes_ = 0;
  uint64_t stored_changes_ = 0;
};

}  // namespace kafka
