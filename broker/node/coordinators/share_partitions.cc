#include "broker/node/coordinators/share_partitions.h"

#include <utility>

#include "broker/core/purgatory.h"
#include "broker/core/replica/replica_table.h"
#include "broker/io/log_format.h"
#include "broker/node/coordinators/dead_letter_writes.h"
#include "broker/node/coordinators/share_state_calls.h"

namespace kafka {

namespace {

constexpr std::string_view share_partition_logger = "kafka.server.share.SharePartition";

// Clients do not know the share coordinator's own errors.
Error error_for_member(const Error& error) {
  switch (error.code) {
    case ErrorCode::FencedLeaderEpoch:
    case ErrorCode::FencedStateEpoch:
      return {ErrorCode::NotLeaderOrFollower, error.message};
    case ErrorCode::CoordinatorNotAvailable:
    case ErrorCode::GroupIdNotFound:
    case ErrorCode::UnknownTopicOrPartition:
      return error;
    default:
      return {ErrorCode::UnknownServerError, error.message};
  }
}

}  // namespace

// ---- loading

Result<const SharePartition*> SharePartitions::load(const std::string& group_id,
                                                    Partition& partition) {
  const auto [at, is_new] = entries_.try_emplace({group_id, partition.key()});
  if (is_new) {
    at->second = std::make_shared<Entry>(Entry{at->first, partition.leader_epoch()});
    by_partition_[{partition.key(), group_id}] = at->second;
    ask_share_coordinator<ReadShareState>(
        node_, at->first, {.leader_epoch = partition.leader_epoch()},
        [this, entry = at->second](const auto& answer) { on_read(entry, answer); });
  }
  if (!at->second->share) {
    const Error error = at->second->share.error();
    drop(at->second, error);
    return std::unexpected(error);
  }
  return at->second->loaded();
}

void SharePartitions::on_read(const EntryPtr& entry, const Result<ReadShareState::Answer>& answer) {
  const auto& [group_id, id] = entry->key;
  Partition* partition = node_.replicas().find(id.topic_id, id.partition);
  if (entry->is_dropped || partition == nullptr) {
    return drop(entry, {ErrorCode::NotLeaderOrFollower});
  }
  wake_fetches(*entry);
  if (!answer) {
    entry->share = std::unexpected(error_for_member(answer.error()));
    return;
  }
  entry->state_epoch = answer->state_epoch;
  entry->knows_start = answer->start_offset >= 0;
  const Result<int64_t> start =
      entry->knows_start ? answer->start_offset
                         : first_share_offset(*partition, settings_of(group_id), node_.now_ms());
  if (!start) {
    entry->share = std::unexpected(start.error());
    return;
  }
  std::vector<StateBatch> stored;
  append_batches(stored, answer->state_batches);
  entry->share->emplace(*start, stored);
  begin_dead_letters(entry);
}

// ---- changes

Result<Bytes> SharePartitions::fetch(const std::string& group_id, Partition& partition,
                                     Acquisition& acquisition, DeliveryBudget& budget,
                                     const DeliverySettings& settings) {
  const EntryPtr entry = entries_.at({group_id, partition.key()});
  Result<Bytes> batches = deliver(partition, *entry->loaded(), acquisition, budget, settings);
  look_after(entry);
  return batches;
}

void SharePartitions::acknowledge(const ShareMemberKey& member, const TopicIdPartition& partition,
                                  std::span<const Acknowledgement> ranges, Done done) {
  const auto found = entries_.find({member.group_id, partition});
  if (found == entries_.end()) {
    return done(fail(ErrorCode::UnknownTopicOrPartition));
  }
  const EntryPtr entry = found->second;
  SharePartition* share = entry->loaded();
  const Result<> outcome =
      share == nullptr ? fail(ErrorCode::InvalidRecordState, "The partition's leader has changed.")
                       : share->acknowledge(member.member_id, ranges, node_.now_ms(),
                                            settings_of(member.group_id));
  if (outcome) {
    arm(entry);  // with a lower lock duration, a renewed lock ends sooner
  }
  if (!outcome || !share->has_unstored_changes()) {
    return done(outcome);
  }
  entry->waiting.push_back(std::move(done));
  look_after(entry);
}

void SharePartitions::release_closed() {
  for (const auto& [group_id, member_id] : sessions_.take_closed()) {
    const DeliverySettings settings = settings_of(group_id);
    auto at = entries_.lower_bound({group_id, {}});
    while (at != entries_.end() && at->first.group_id == group_id) {
      const EntryPtr entry = (at++)->second;
      if (SharePartition* share = entry->loaded()) {
        share->release_all_of(member_id, settings);
      }
      look_after(entry);
    }
  }
}

// The start offset is stored with the first delivery. Otherwise the next leader would apply
// share.auto.offset.reset again, and might skip these records.
void SharePartitions::look_after(const EntryPtr& entry) {
  if (const SharePartition* share = entry->loaded()) {
    arm(entry);
    const bool has_begun = !entry->knows_start && share->end_offset() > share->start_offset();
    if (!entry->is_writing &&
        (has_begun || share->has_unstored_changes() || !entry->waiting.empty())) {
      write(entry);
    }
  }
  if (!entry->is_writing && entry->letters.empty() && !sessions_.has_group(entry->key.group_id)) {
    drop(entry, {ErrorCode::ShareSessionNotFound});
  }
}

void SharePartitions::write(const EntryPtr& entry) {
  const SharePartition::Write next = entry->loaded()->next_write();
  WriteShareState::Question question{.state_epoch = entry->state_epoch,
                                     .leader_epoch = entry->leader_epoch,
                                     .start_offset = next.start_offset,
                                     .delivery_complete_count = next.finished_count};
  append_batches(question.state_batches, next.batches);
  entry->is_writing = true;
  ask_share_coordinator<WriteShareState>(
      node_, entry->key, std::move(question),
      [this, entry, changes = next.changes,
       waiting = std::exchange(entry->waiting, {})](const auto& answer) {
        entry->is_writing = false;
        for (const Done& done : waiting) {
          done(answer ? Result<>() : std::unexpected(error_for_member(answer.error())));
        }
        if (answer) {
          entry->knows_start = true;
          entry->loaded()->stored(changes);
        } else if (answer.error().code != ErrorCode::CoordinatorNotAvailable) {
          drop(entry, error_for_member(answer.error()));
        }
        wake_fetches(*entry);
        if (!entry->is_dropped) {
          begin_dead_letters(entry);
          look_after(entry);
        }
      });
}

// The timer moves only when an earlier deadline appears; a later one is found when it fires.
void SharePartitions::arm(const EntryPtr& entry) {
  const int64_t next_ms = entry->loaded()->next_lock_expiry_ms();
  if (next_ms >= entry->timer_ms) {
    return;
  }
  node_.cancel(entry->timer);
  entry->timer_ms = next_ms;
  entry->timer = node_.run_at(next_ms, [this, entry] {
    entry->timer_ms = no_deadline;
    entry->loaded()->expire_locks(node_.now_ms(), settings_of(entry->key.group_id));
    look_after(entry);
  });
}

void SharePartitions::wake_fetches(const Entry& entry) {
  node_.purgatory().moved(entry.key.partition);
}

// ---- dead letters

// Letters become due when the state is read or stored. One request is under way at a time.
void SharePartitions::begin_dead_letters(const EntryPtr& entry) {
  if (entry->letters.empty()) {
    entry->letters = entry->loaded()->due_dead_letters(settings_of(entry->key.group_id));
    if (!entry->letters.empty()) {
      send_dead_letters(entry, 0, 1);
    }
  }
}

void SharePartitions::send_dead_letters(const EntryPtr& entry, int64_t pause_ms, int attempt) {
  node_.run_at(node_.now_ms() + pause_ms, [this, entry, attempt] {
    if (!entry->is_dropped) {
      write_dead_letters(node_, entry->key, entry->letters, settings_of(entry->key.group_id),
                         [this, entry, attempt](size_t count, const Result<>& outcome) {
                           on_dead_letters(entry, attempt, count, outcome);
                         });
    }
  });
}

void SharePartitions::on_dead_letters(const EntryPtr& entry, int attempt, size_t count,
                                      const Result<>& outcome) {
  if (entry->is_dropped) {
    return;  // The stored state is Archiving, so whoever loads it writes the letters again.
  }
  const auto tried = std::span(entry->letters).first(count);
  if (!outcome) {
    if (const auto pause_ms = dead_letter_backoff_ms(outcome.error().code, attempt)) {
      return send_dead_letters(entry, *pause_ms, attempt + 1);
    }
    log_error(share_partition_logger,
              "Share partition {} loses the dead letters of {} records from offset {}: {} {}",
              entry->key.text(), count, tried.front().offset, kafka::name(outcome.error().code),
              outcome.error().message);
  }
  entry->loaded()->finish_archiving(tried);
  entry->letters.clear();
  begin_dead_letters(entry);
  look_after(entry);
}

// ---- dropping

void SharePartitions::drop(EntryPtr entry, const Error& why) {
  if (std::exchange(entry->is_dropped, true)) {
    return;
  }
  entries_.erase(entry->key);
  by_partition_.erase({entry->key.partition, entry->key.group_id});
  node_.cancel(entry->timer);
  for (const Done& done : std::exchange(entry->waiting, {})) {
    done(std::unexpected(why));
  }
}

void SharePartitions::drop_all_of(const TopicIdPartition& first, int32_t last_index) {
  auto at = by_partition_.lower_bound({first, ""});
  while (at != by_partition_.end() &&
         at->first.first <= TopicIdPartition{first.topic_id, last_index}) {
    wake_fetches(*at->second);
    drop((at++)->second, {ErrorCode::NotLeaderOrFollower});
  }
}

// If the epoch grew by more than one, another broker may have led in between.
void SharePartitions::on_role(Partition& partition) {
  for (auto at = by_partition_.lower_bound({partition.key(), ""});
       at != by_partition_.end() && at->first.first == partition.key(); ++at) {
    if (!partition.is_leader() || partition.leader_epoch() > at->second->leader_epoch + 1) {
      return drop_all_of(partition.key(), partition.index());
    }
    at->second->leader_epoch = partition.leader_epoch();
  }
}

void SharePartitions::on_removed(std::string_view topic, int32_t partition) {
  if (const TopicImage* image = node_.image().topic(topic)) {
    drop_all_of({image->id, partition}, partition);
  }
}

void SharePartitions::on_topics_deleted(const std::vector<DeletedTopicId>& topics) {
  for (const DeletedTopicId& topic : topics) {
    drop_all_of({topic.id, 0}, INT32_MAX);
  }
}

}  // namespace kafka
