// Partition: roles, and reading.
#include "broker/core/replica/partition.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace kafka {

Partition::Partition(TopicReplicas& topic, int32_t index, std::unique_ptr<Log> log,
                     int64_t high_watermark, ReplicaContext& context)
    : topic_(topic),
      context_(context),
      log_(std::move(log)),
      high_watermark_(std::clamp(high_watermark, log_->log_start_offset(),
                                 std::max(log_->log_start_offset(),
                                          log_->refetch_from().value_or(log_->log_end_offset())))),
      index_(index) {
  log_->on_high_watermark(high_watermark_);
}

bool Partition::set_role(PartitionRole role, int64_t now_ms) {
  if (role.leader_epoch < leader_epoch_ || role.partition_epoch < partition_epoch_) {
    return false;
  }
  const bool new_epoch = role.leader_epoch != leader_epoch_;
  const bool news = new_epoch || role.partition_epoch != partition_epoch_;
  // Where an epoch was skipped somebody else may have led, and what followers had then may be gone.
  // (Apache Kafka's Partition.makeLeader keeps it as long as it was the leader itself.)
  const bool new_leader = !is_leader() || role.leader_epoch > leader_epoch_ + 1;
  leader_ = role.leader;
  leader_epoch_ = role.leader_epoch;
  partition_epoch_ = role.partition_epoch;
  replicas_ = std::move(role.replicas);
  if (news) {  // what we know already says nothing about a proposal that is on its way
    isr_.commit(std::move(role.isr));
  }
  if (is_leader()) {
    if (new_epoch) {
      // Should it fail now, the first append does it. Until then nobody needs it.
      (void)log_->skip_lost_offsets(leader_epoch_, now_ms);
      log_->accept_gaps();
      epoch_start_offset_ = log_->log_end_offset();
      log_->begin_leader_epoch(leader_epoch_);
    }
    set_followers(new_leader, new_epoch, now_ms);
    advance_high_watermark(now_ms);
  } else {
    epoch_start_offset_ = no_offset;
    followers_.clear();
    fetch_lost_records_again();
  }
  note_moved();
  return new_epoch;
}

// A lower min.insync.replicas commits the records that waited for more replicas. Each request that
// waits is tried again: the new settings may fail it, or lift its throttle.
void Partition::reconfigure(int64_t now_ms) {
  log_->set_config(topic_.log_config);
  if (is_leader()) {
    advance_high_watermark(now_ms);
    note_moved();
  }
}

void Partition::begin_move(std::unique_ptr<FutureReplica> future) {
  future_ = std::move(future);
  log_->set_moving(true);
}

std::unique_ptr<FutureReplica> Partition::end_move() {
  log_->set_moving(false);
  return std::move(future_);
}

// Somebody changed our files, and another replica leads: what it has comes in the place of ours.
void Partition::fetch_lost_records_again() {
  if (leader_ < 0) {
    return;
  }
  if (const auto from = log_->refetch_from()) {
    if (const Result<> cut = truncate_to(*from); !cut) {
      log_->break_down(cut.error());
    }
  }
  log_->accept_gaps();  // from now on it has what the leader has
}

Result<> Partition::check_epoch(int32_t current_leader_epoch) const {
  if (current_leader_epoch == no_epoch || current_leader_epoch == leader_epoch_) {
    return {};
  }
  return current_leader_epoch < leader_epoch_
             ? fail(ErrorCode::FencedLeaderEpoch,
                    fmt::format("leader epoch {} is stale, the current epoch is {}",
                                current_leader_epoch, leader_epoch_))
             : fail(ErrorCode::UnknownLeaderEpoch,
                    fmt::format("leader epoch {} is newer than this broker's epoch {}",
                                current_leader_epoch, leader_epoch_));
}

Result<> Partition::check_leader(int32_t current_leader_epoch) const {
  TRY(check_epoch(current_leader_epoch));
  if (!is_leader()) {
    return fail(ErrorCode::NotLeaderOrFollower,
                fmt::format("broker {} does not lead {}", context_.local_id, to_string(name())));
  }
  return {};
}

Result<std::optional<OffsetAndEpoch>> Partition::divergence(const PartitionFetch& fetch) {
  if (fetch.last_fetched_epoch == no_epoch) {
    return std::nullopt;
  }
  const auto end = TRY(log_->end_of_epoch(fetch.last_fetched_epoch));
  if (end.epoch == no_epoch || fetch.offset < log_->log_start_offset()) {
    return fail(ErrorCode::OffsetOutOfRange,
                fmt::format("epoch {} is not in the log of {}", fetch.last_fetched_epoch,
                            to_string(name())));
  }
  if (end.epoch < fetch.last_fetched_epoch || end.offset < fetch.offset) {
    return end;
  }
  return std::nullopt;
}

Result<PartitionData> Partition::read(const PartitionFetch& fetch) {
  TRY(fetch.leader_only ? check_leader(fetch.current_leader_epoch)
                        : check_epoch(fetch.current_leader_epoch));
  const auto bound =
      TRY(fetch.isolation == Isolation::ReadCommitted ? last_stable_offset()
                                                      : Result<int64_t>(high_watermark_));
  return read_below(fetch, bound);
}

Result<PartitionData> Partition::read_below(const PartitionFetch& fetch, int64_t bound) {
  PartitionData data;
  data.high_watermark = high_watermark_;
  // Where damage hides what became of transactions, the records can still be read.
  data.last_stable_offset = last_stable_offset().value_or(no_offset);
  data.log_start_offset = log_->log_start_offset();
  const auto diverging = TRY(divergence(fetch));
  if (diverging) {
    data.diverging = diverging;
    return data;
  }
  auto read = TRY(log_->read(fetch.offset, fetch.max_bytes, bound, fetch.min_one_batch));
  if (fetch.isolation == Isolation::ReadCommitted) {
    auto aborted = TRY(log_->aborted_in(read, fetch.offset));
    data.aborted = std::move(aborted);
  }
  data.records = std::move(read.records);
  data.available_bytes = read.available_bytes;
  data.is_final = read.bound_is_in_later_segment || fetch.offset > bound;
  return data;
}

void Partition::set_high_watermark(int64_t offset) {
  high_watermark_ = offset;
  log_->on_high_watermark(offset);
}

void Partition::note_moved(bool readers) {
  readers_moved_ = readers_moved_ || readers;
  if (!noted_) {
    noted_ = true;
    context_.moved.push_back(this);
  }
}

bool Partition::take_readers_moved() {
  noted_ = false;
  return std::exchange(readers_moved_, false);
}

}  // namespace kafka
