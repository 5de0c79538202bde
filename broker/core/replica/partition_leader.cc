// Partition as leader: followers, the high watermark, the ISR.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/replica/partition.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

// The high watermark follows the fetches of the ISR's members, and any client may send a replica
// id. So a member's fetch counts only with the broker epoch that the metadata has. A newer epoch
// may be a guess. Or the metadata with that epoch is still on its way, and also removes the broker
// from the ISR. Apache Kafka accepts every broker epoch except an older one.
bool is_believed(const FollowerFetch& from, const Isr& isr, const ReplicaContext& context) {
  const auto live = context.live.find(from.id);
  return from.broker_epoch == -1 || live == context.live.end() ||
         live->second.epoch == from.broker_epoch || !isr.may_hold(from.id);
}

}  // namespace

// ---- Appending ----

// If a topic has fewer replicas than min.insync.replicas, all of its replicas are enough.
bool Partition::has_enough_replicas() const {
  const auto wanted = static_cast<size_t>(topic_.config->min_insync_replicas);
  return isr_.committed().size() >= std::min(wanted, replicas_.size());
}

Result<AppendInfo> Partition::append_as_leader(std::span<uint8_t> batches, int16_t acks,
                                               TimeMs now_ms, const AppendTerms& terms) {
  if (!is_leader()) {
    return std::unexpected(check_leader(no_epoch).error());
  }
  if (acks == -1 && !has_enough_replicas()) {
    return fail(
        ErrorCode::NotEnoughReplicas,
        fmt::format("{} in-sync replicas of {}, min.insync.replicas is {}", isr_.committed().size(),
                    to_string(name()), topic_.config->min_insync_replicas));
  }
  Result<AppendInfo> appended = log_->append_as_leader(batches, leader_epoch_, now_ms, terms);
  if (appended && appended->duplicate && context_.observer != nullptr) {
    context_.observer->on_duplicate(*this, *BatchView::at_front_of(batches), *appended);
  }
  if (appended) {
    advance_high_watermark(now_ms);
    if (!followers_.empty()) {
      note_moved(false);
    }
  }
  return appended;
}

Result<bool> Partition::is_committed(int64_t offset) const {
  if (!is_leader()) {
    return std::unexpected(check_leader(no_epoch).error());
  }
  if (!has_enough_replicas()) {
    return fail(ErrorCode::NotEnoughReplicasAfterAppend,
                fmt::format("the in-sync replicas of {} became fewer than min.insync.replicas",
                            to_string(name())));
  }
  return high_watermark_ >= offset;
}

// ---- Followers ----

void Partition::set_followers(bool new_leader, bool new_epoch, int64_t now_ms) {
  std::vector<FollowerState> followers;
  for (const int32_t id : replicas_) {
    if (id == context_.local_id) {
      continue;
    }
    const FollowerState* known = follower(id);
    FollowerState& state = followers.emplace_back(known == nullptr ? FollowerState{} : *known);
    state.id = id;
    if (new_epoch || known == nullptr) {
      state.begin_epoch(new_leader || known == nullptr, isr_.holds(id), epoch_start_offset_,
                        now_ms);
    }
  }
  followers_ = std::move(followers);
}

const FollowerState* Partition::follower(int32_t id) const {
  const auto found = std::ranges::find(followers_, id, &FollowerState::id);
  return found == followers_.end() ? nullptr : &*found;
}

Result<PartitionData> Partition::read_as_follower(const PartitionFetch& fetch,
                                                  const FollowerFetch& from, int64_t now_ms) {
  TRY(check_leader(fetch.current_leader_epoch));
  const auto state = std::ranges::find(followers_, from.id, &FollowerState::id);
  if (state == followers_.end()) {
    // The follower may know of a reassignment that this broker has not read yet.
    return fail(fetch.current_leader_epoch == no_epoch ? ErrorCode::NotLeaderOrFollower
                                                       : ErrorCode::UnknownLeaderEpoch,
                fmt::format("broker {} has no replica of {}", from.id, to_string(name())));
  }
  const auto live = context_.live.find(from.id);
  if (from.broker_epoch != -1 && live != context_.live.end() &&
      live->second.epoch > from.broker_epoch) {
    return fail(ErrorCode::NotLeaderOrFollower,
                fmt::format("broker {} fetches with epoch {} of an earlier incarnation, but its "
                            "broker epoch is now {}",
                            from.id, from.broker_epoch, live->second.epoch));
  }
  const bool in_range =
      fetch.offset >= log_->log_start_offset() && fetch.offset <= log_->log_end_offset();
  if (from.update && in_range && is_believed(from, isr_, context_)) {
    const Result<std::optional<OffsetAndEpoch>> diverging = divergence(fetch);
    if (diverging && !*diverging) {
      update_follower(*state, fetch, from, now_ms);
    }
  }
  return read_below(fetch, log_->log_end_offset());
}

void Partition::update_follower(FollowerState& state, const PartitionFetch& fetch,
                                const FollowerFetch& from, int64_t now_ms) {
  const bool start_moved = state.log_start_offset != from.log_start_offset;
  state.on_fetch(fetch.offset, from.log_start_offset, from.broker_epoch, log_->log_end_offset(),
                 now_ms);
  state.has_just_caught_up =
      !isr_.proposed() && !isr_.holds(state.id) && may_join_isr(state) && is_in_sync(state);
  if (state.has_just_caught_up && !std::exchange(isr_waiting_, true)) {
    context_.isr_waiting.push_back(this);  // for propose_isr(), at the end of this event
  }
  advance_high_watermark(now_ms);
  if (start_moved) {
    note_moved();  // DeleteRecords waits for it
  }
}

// ---- The high watermark ----

// A record is committed when the whole ISR has it, proposed members included (KIP-497). Replicas
// that have caught up and may join count, too: with an ISR of one, the high watermark would
// otherwise run away from them with every append.
void Partition::advance_high_watermark(int64_t now_ms) {
  int64_t committed = log_->log_end_offset();
  if (committed <= high_watermark_ || !has_enough_replicas()) {
    return;
  }
  for (const FollowerState& follower : followers_) {
    const bool about_to_join =
        may_join_isr(follower) &&
        follower.is_caught_up(log_->log_end_offset(), now_ms, context_.lag_time_max_ms);
    if (isr_.may_hold(follower.id) || about_to_join) {
      committed = std::min(committed, follower.log_end_offset);
    }
  }
  if (committed > high_watermark_) {
    set_high_watermark(committed);
    note_moved();
  }
}

// ---- The ISR ----

// KIP-903: a fetch from an earlier incarnation of the broker says nothing about its current log.
bool Partition::may_join_isr(const FollowerState& follower) const {
  const auto live = context_.live.find(follower.id);
  return live != context_.live.end() && !live->second.shutting_down &&
         (follower.broker_epoch == -1 || follower.broker_epoch == live->second.epoch);
}

bool Partition::is_in_sync(const FollowerState& follower) const {
  return follower.log_end_offset >= high_watermark_ &&
         follower.log_end_offset >= epoch_start_offset_;
}

bool Partition::propose_isr(bool shrink, int64_t now_ms) {
  std::vector<int32_t> wanted = isr_.committed();
  for (FollowerState& follower : followers_) {
    if (std::exchange(follower.has_just_caught_up, false) && !isr_.holds(follower.id) &&
        may_join_isr(follower) && is_in_sync(follower)) {
      wanted.push_back(follower.id);
    }
  }
  if (is_leader() && shrink) {
    advance_high_watermark(now_ms);  // it may have waited for a replica that never joined
  }
  if (!is_leader() || isr_.proposed()) {
    return false;
  }
  if (wanted.size() == isr_.committed().size()) {
    std::erase_if(wanted, [&](int32_t id) {
      const FollowerState* state = follower(id);
      return shrink && id != context_.local_id &&
             (state == nullptr ||
              !state->is_caught_up(log_->log_end_offset(), now_ms, context_.lag_time_max_ms));
    });
  }
  if (wanted.size() == isr_.committed().size()) {
    return false;
  }
  for (FollowerState& follower : followers_) {
    follower.proposed_broker_epoch = follower.broker_epoch;
  }
  isr_.propose(std::move(wanted));
  return true;
}

AlterPartitionRequest::PartitionData Partition::proposal() const {
  CHECK(isr_.proposed().has_value(), "{} has no ISR proposal", to_string(name()));
  AlterPartitionRequest::PartitionData data;
  data.partition_index = index_;
  data.leader_epoch = leader_epoch_;
  data.partition_epoch = partition_epoch_;
  for (const int32_t id : *isr_.proposed()) {
    const FollowerState* state = follower(id);
    // This member has not fetched yet. If it has died, the controller knows that anyway.
    const bool unknown =
        state == nullptr || state->proposed_broker_epoch == FollowerState::never_fetched;
    data.new_isr_with_epochs.push_back({id, id == context_.local_id ? context_.local_epoch
                                            : unknown               ? -1
                                                      : state->proposed_broker_epoch});
  }
  return data;
}

// Only these answers prove that the controller rejected the proposal for good, so that the leader
// may return to the smaller set. After other answers the controller may have changed the ISR.
IsrOutcome Partition::on_isr_answer(const AlterPartitionResponse::PartitionData& answer,
                                    int64_t now_ms) {
  if (!is_leader() || !isr_.proposed()) {
    return IsrOutcome::Settled;  // the metadata was faster
  }
  switch (static_cast<ErrorCode>(answer.error_code)) {
    case ErrorCode::None:
      if (answer.leader_epoch == leader_epoch_ && answer.partition_epoch >= partition_epoch_) {
        partition_epoch_ = answer.partition_epoch;
        isr_.commit(answer.isr);
        advance_high_watermark(now_ms);
        note_moved();
      }
      return IsrOutcome::Settled;
    case ErrorCode::OperationNotAttempted:
    case ErrorCode::IneligibleReplica:
      isr_.withdraw();
      return IsrOutcome::Settled;
    case ErrorCode::UnknownTopicOrPartition:
    case ErrorCode::UnknownTopicId:
    case ErrorCode::FencedLeaderEpoch:
    case ErrorCode::InvalidUpdateVersion:
    case ErrorCode::InvalidRequest:
    case ErrorCode::NewLeaderElected:
      return IsrOutcome::Settled;
    default:
      return IsrOutcome::Retry;
  }
}

// ---- Deleting records ----

Result<int64_t> Partition::delete_records_before(int64_t offset) {
  const int64_t target = offset == -1 ? high_watermark_ : offset;
  if (target > high_watermark_ || target < 0) {
    return fail(ErrorCode::OffsetOutOfRange,
                fmt::format("offset {} is beyond the high watermark {} of {}", target,
                            high_watermark_, to_string(name())));
  }
  if (target > log_->log_start_offset()) {
    TRY(log_->delete_records_before(target, high_watermark_));
    note_moved();
  }
  return log_->log_start_offset();
}

int64_t Partition::low_watermark() const {
  int64_t smallest = log_->log_start_offset();
  for (const FollowerState& follower : followers_) {
    if (context_.live.contains(follower.id)) {
      smallest = std::min(smallest, follower.log_start_offset);
    }
  }
  return smallest;
}

}  // namespace kafka
