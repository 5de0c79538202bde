// Partition: this broker's replica of one partition. It decides what is committed.
//
//             log start                    high watermark         log end
//   offset        |  committed: consumers read  |  not yet everywhere |  next append
//
// The log (core/log) only knows bytes and offsets. Partition adds the leader, the ISR and the high
// watermark. The metadata log says who leads, and set_role() passes that on:
//
//   leader    appends what producers send. Each fetch tells it how far that follower has come
//             (follower_state.h). It moves the high watermark, and proposes ISR changes to the
//             controller (isr.h).
//   follower  appends what it fetches from the leader (follower.h) and truncates what the leader
//             does not have. It learns the high watermark one fetch later. Consumers may read here.
//
// Rules:
//   - A request with an older leader epoch is fenced (FENCED_LEADER_EPOCH). With a newer one,
//     this broker has not read the metadata yet (UNKNOWN_LEADER_EPOCH).
//   - The high watermark is the smallest log end in the maximal ISR and among replicas about to
//     join it. It never goes back, and waits while the ISR is smaller than min.insync.replicas
//     (KIP-966). Consumers never read past it. A follower's never exceeds its own log end.
//   - A replica may join the ISR when it has every committed record and every record from before
//     the current leader epoch (KIP-320). The fetch must come from the broker's registered
//     incarnation (KIP-903).
//   - Readers of committed data stop at the last stable offset: the start of the oldest transaction
//     that is open, or whose marker may still be lost (log/unstable_transactions.h).
//
// Invariants:
//   - log start <= high watermark <= log end.
//   - The ISR consists of replicas, and so does a proposed one. A leader is in both.
//   - Only a leader has a proposal, an epoch start and followers: one for each other replica.
//     Neither the epoch start nor a follower is beyond its log end.
//
// partition.cc  roles, reading     partition_leader.cc    followers, high watermark, ISR
// partition_invariants.cc          partition_follower.cc  appends, truncation
//
// Note: notes/replication.md
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/base/types.h"
#include "broker/config/topic_config.h"
#include "broker/core/log/log.h"
#include "broker/core/replica/follower_state.h"
#include "broker/core/replica/future_replica.h"
#include "broker/core/replica/isr.h"
#include "broker/core/replica/replica_context.h"
#include "broker/core/replica/throttle.h"
#include "protocol/api/56_alter_partition.h"
#include "protocol/result.h"

namespace kafka {

class Partition;

inline constexpr int16_t acks_all = -1;  // every in-sync replica must have the records

// What all partitions of a topic share.
struct TopicReplicas {
  std::string name;
  Uuid id;
  std::shared_ptr<const TopicConfig> config;
  std::shared_ptr<const LogConfig> log_config;
  ThrottledReplicas leader_throttled;  // of this broker's replicas
  ThrottledReplicas follower_throttled;
  std::vector<std::unique_ptr<Partition>> partitions;  // by index; null without a local replica
};

// A partition as the metadata log describes it.
struct PartitionRole {
  int32_t leader = -1;
  int32_t leader_epoch = -1;
  int32_t partition_epoch = -1;
  std::vector<int32_t> replicas;
  std::vector<int32_t> isr;
};

enum class Isolation : int8_t { ReadUncommitted = 0, ReadCommitted = 1 };

struct PartitionFetch {
  int64_t offset = 0;
  int32_t current_leader_epoch = no_epoch;  // what the reader believes; -1: it does not say
  int32_t last_fetched_epoch = no_epoch;    // of the record before `offset`; -1: it does not say
  int32_t max_bytes = 0;
  bool min_one_batch = false;
  Isolation isolation = Isolation::ReadUncommitted;
  bool leader_only = true;  // false: a consumer that may read from a follower (KIP-392)
};

// What a follower says about itself in a fetch.
struct FollowerFetch {
  int32_t id = -1;
  int64_t broker_epoch = -1;
  int64_t log_start_offset = no_offset;
  bool update = true;  // false: the same fetch is tried again
};

struct PartitionData {
  FileSlice records;
  int64_t high_watermark = no_offset;
  int64_t last_stable_offset = no_offset;
  int64_t log_start_offset = no_offset;
  std::vector<AbortedTransaction> aborted;  // within `records`, for readers of committed data
  // Set if the reader's history differs: where the epoch that it named ended here (KIP-595).
  std::optional<OffsetAndEpoch> diverging;
  int64_t available_bytes = 0;  // in the segment of `records`, whatever max_bytes is
  // No append can add to this answer: it is from a closed segment, or beyond the reader's bound.
  bool is_final = false;
};

// The result of an ISR proposal.
enum class IsrOutcome {
  Settled,  // the ISR is known, or the next metadata will tell
  Retry,    // it has to be asked again
};

class Partition {
 public:
  // `topic` and `context` must outlive the partition.
  Partition(TopicReplicas& topic, int32_t index, std::unique_ptr<Log> log, int64_t high_watermark,
            ReplicaContext& context);

  const TopicReplicas& topic() const { return topic_; }
  int32_t index() const { return index_; }
  TopicPartition name() const { return {topic_.name, index_}; }
  TopicIdPartition key() const { return {topic_.id, index_}; }
  // The purgatory key for requests that wait for the log end, not the high watermark: followers.
  TopicIdPartition log_end_key() const { return {topic_.id, ~index_}; }
  Log& log() { return *log_; }
  const Log& log() const { return *log_; }

  // Set while the replica moves to another log directory.
  FutureReplica* future() { return future_.get(); }
  const FutureReplica* future() const { return future_.get(); }
  void begin_move(std::unique_ptr<FutureReplica> future);
  std::unique_ptr<FutureReplica> end_move();
  // The future replica's log replaces the current one, which is returned.
  std::unique_ptr<Log> finish_move() { return std::exchange(log_, end_move()->take_log()); }

  // Applies the metadata. Ignores anything older than the current role: a controller's answer may
  // arrive before the metadata log does. True if the leader epoch is new.
  bool set_role(PartitionRole role, int64_t now_ms);
  // Applies the settings that its topic has now.
  void reconfigure(int64_t now_ms);
  bool is_leader() const { return leader_ == context_.local_id; }
  int32_t leader() const { return leader_; }
  int32_t leader_epoch() const { return leader_epoch_; }
  int32_t partition_epoch() const { return partition_epoch_; }
  const std::vector<int32_t>& replicas() const { return replicas_; }
  const Isr& isr() const { return isr_; }

  int64_t high_watermark() const { return high_watermark_; }
  Result<int64_t> last_stable_offset() { return log_->last_stable_offset(high_watermark_); }

  // Also those of its logs. They hold between two events.
  void check_invariants() const;

  // Succeeds if this broker leads and the named epoch, if any, is current.
  Result<> check_leader(int32_t current_leader_epoch) const;

  // Succeeds if the named epoch, if any, is current, whoever leads.
  Result<> check_epoch(int32_t current_leader_epoch) const;

  // A consumer's read: below the high watermark.
  Result<PartitionData> read(const PartitionFetch& fetch);

  // -- As leader (partition_leader.cc) -----------------------------------------------------------

  // Appends one set of validated batches. With acks_all the ISR must have at least
  // min.insync.replicas members: NOT_ENOUGH_REPLICAS.
  Result<AppendInfo> append_as_leader(std::span<uint8_t> batches, int16_t acks, TimeMs now_ms,
                                      const AppendTerms& terms = {});

  // Whether the ISR has min.insync.replicas members. Without them, the high watermark stands still.
  bool has_enough_replicas() const;

  // Whether every record below `offset` is committed, as acks_all requires.
  // NOT_ENOUGH_REPLICAS_AFTER_APPEND if the ISR has become too small.
  Result<bool> is_committed(int64_t offset) const;

  // A follower's read, up to the log end. It proves that the follower has everything below its
  // offset, which may move the high watermark. The answer already holds the new one.
  Result<PartitionData> read_as_follower(const PartitionFetch& fetch, const FollowerFetch& follower,
                                         int64_t now_ms);

  // The log end when this leadership began; -1: this broker does not lead. Until the high watermark
  // reaches it, consumers may have seen a higher one from an earlier leader (KIP-207).
  int64_t epoch_start_offset() const { return epoch_start_offset_; }

  const FollowerState* follower(int32_t id) const;
  const std::vector<FollowerState>& followers() const { return followers_; }

  // Proposes an ISR that matches the followers' positions: adds replicas whose fetch in this event
  // showed that they caught up or, with `shrink`, removes those that lag. True if there is a
  // proposal to send to the controller.
  bool propose_isr(bool shrink, int64_t now_ms);
  // The proposal as a request. Call it only while a proposal is pending.
  AlterPartitionRequest::PartitionData proposal() const;
  IsrOutcome on_isr_answer(const AlterPartitionResponse::PartitionData& answer, int64_t now_ms);

  // Moves the log start up to `offset` (-1: the high watermark) and returns it.
  Result<int64_t> delete_records_before(int64_t offset);
  // The smallest log start of all live replicas.
  int64_t low_watermark() const;

  // -- As follower (partition_follower.cc) -------------------------------------------------------

  // Appends what the leader of `leader_epoch` sent. Ignores a batch that is cut at the end.
  // Refuses damaged batches (CORRUPT_MESSAGE) and batches of a later epoch.
  Result<> append_from_leader(std::span<const uint8_t> records, int64_t now_ms,
                              const Epochs* leader_epochs = nullptr);
  // Takes over the leader's high watermark and log start, as far as this log reaches.
  Result<> follow(int64_t leader_high_watermark, int64_t leader_log_start);
  // The leader's history ends `leader_end.epoch` at `leader_end.offset`:
  // truncates this log where the two histories diverge, and returns that offset.
  Result<int64_t> truncate_to_epoch(const OffsetAndEpoch& leader_end);
  Result<> truncate_to(int64_t offset);
  // The leader no longer has the records that would come next: starts again, empty, at `offset`.
  Result<> restart_at(int64_t offset);
  // For the observer, after one of these: where the log ended before, and where the leader's ends.
  void tell_truncated(int64_t before, const OffsetAndEpoch& leader_end) const;

  // -- Waiting requests --------------------------------------------------------------------------

  // Adds the partition to the list of those that moved; `readers`: consumers see the change, too.
  void note_moved(bool readers = true);
  bool take_readers_moved();
  void forget_isr_waiting() { isr_waiting_ = false; }

 private:
  void set_high_watermark(int64_t offset);
  void advance_high_watermark(int64_t now_ms);
  void fetch_lost_records_again();
  void set_followers(bool new_leader, bool new_epoch, int64_t now_ms);
  bool may_join_isr(const FollowerState& follower) const;
  bool is_in_sync(const FollowerState& follower) const;
  Result<std::optional<OffsetAndEpoch>> divergence(const PartitionFetch& fetch);
  Result<PartitionData> read_below(const PartitionFetch& fetch, int64_t bound);
  void update_follower(FollowerState& state, const PartitionFetch& fetch,
                       const FollowerFetch& follower, int64_t now_ms);

  TopicReplicas& topic_;
  ReplicaContext& context_;
  std::unique_ptr<Log> log_;
  std::unique_ptr<FutureReplica> future_;
  std::vector<int32_t> replicas_;
  Isr isr_;
  std::vector<FollowerState> followers_;  // only while this broker leads
  int64_t high_watermark_;
  int64_t epoch_start_offset_ = no_offset;
  int32_t leader_ = -1;
  int32_t leader_epoch_ = no_epoch;
  int32_t partition_epoch_ = -1;
  int32_t index_;
  bool noted_ = false;
  bool readers_moved_ = false;
  bool isr_waiting_ = false;
};

}  // namespace kafka
