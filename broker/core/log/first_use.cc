// Log: epochs and producers, which are read when somebody first asks for them. Both stand in small
// files beside the segments, and both can be learned from the batches: where a file is missing,
// torn or another partition's, they are.
#include <algorithm>
#include <utility>

#include "broker/core/log/epochs.h"
#include "broker/core/log/file_names.h"
#include "broker/core/log/log.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

// A retry comes within seconds; more would be read than is worth it.
constexpr int64_t recalled_offsets = 1'000;

}  // namespace

Result<> Log::replay(int64_t offset, const std::function<void(const BatchView&)>& visit) {
  for (size_t i = segment_of(offset); i < segments_.size(); ++i) {
    TRY(segments_[i]->walk(offset, visit));
  }
  return {};
}

// False when there is no checkpoint, or none that can be read as one. A power loss may leave an
// empty file, which does not mean that the log has no epochs.
Result<bool> Log::load_epochs() {
  const auto text = TRY(read_file(files_, directory_ + "/" + std::string(epoch_checkpoint_name)));
  auto parsed = Epochs::parse(text.value_or(""));
  if (!text.has_value() || text->empty() || !parsed) {
    return false;
  }
  epochs_ = std::make_unique<Epochs>(std::move(*parsed));
  return true;
}

// The checkpoint may be of another partition: its newest epoch has to begin where ours does,
// and to be that of the last batch. (A cleaner removes batches, and the beginnings with them.)
Result<bool> Log::epochs_fit() {
  Epochs known = *epochs_;
  known.truncate_from_end(log_end_offset_);
  if (known.empty() || config_->compact || log_start_offset_ == log_end_offset_) {
    return true;
  }
  const int64_t begin = std::max(known.entries().back().start_offset, log_start_offset_);
  for (const int64_t offset : {log_end_offset_ - 1, begin, begin - 1}) {
    if (offset < log_start_offset_) {
      continue;
    }
    const auto batch = segments_[segment_of(offset)]->find(offset);
    if (!batch) {
      return batch.error().code == ErrorCode::KafkaStorageError
                 ? Result<bool>(std::unexpected(batch.error()))
                 : Result<bool>(true);  // damage, and no reason to doubt the checkpoint
    }
    const bool holds_offset = batch->has_value() && (*batch)->base_offset <= offset;
    if (holds_offset && (*batch)->leader_epoch != known.epoch_of_offset(offset)) {
      return false;
    }
  }
  return true;
}

Result<Epochs*> Log::epochs() {
  if (epochs_) {
    return epochs_.get();
  }
  const auto known = TRY(load_epochs());
  const auto fit = TRY(known ? epochs_fit() : Result<bool>(false));
  if (!fit) {
    auto learned = std::make_unique<Epochs>();
    const auto replayed = replay(segments_.front()->base_offset(), [&](const BatchView& batch) {
      // No checksum covers these two fields, so the disk may have changed them.
      if (batch.partition_leader_epoch() >= 0 && batch.base_offset() >= 0) {
        learned->assign(batch.partition_leader_epoch(), batch.base_offset());
      }
    });
    if (!replayed) {
      return std::unexpected(replayed.error());
    }
    epochs_ = std::move(learned);
    epochs_unwritten_ = true;
  }
  epochs_->truncate_from_start(log_start_offset_);
  epochs_->truncate_from_end(log_end_offset_);
  return epochs_.get();
}

// A snapshot holds the last batch of each producer, and a retry may name any of the last five: they
// are read again, as far as they stand near the end of what the snapshot covers. That shows, too,
// if the snapshot is about another log.
//
// A snapshot does not tell of markers that were not replicated yet (unstable_transactions.h). So if
// there may be any, an older snapshot is used, and the batches after it tell.
Result<ProducerStates*> Log::producer_states() {
  while (!producers_) {
    ProducerStates states;
    auto covered = TRY(load_snapshot(INT64_MAX, states));
    if (covered > high_watermark_ && states.know_markers()) {
      covered = TRY(load_snapshot(high_watermark_, states));
    }
    const int64_t from =
        states.size() == 0 ? covered : std::max(log_start_offset_, covered - recalled_offsets);
    const auto agrees = TRY(replay_producers(from, covered, states));
    if (agrees) {
      producer_expiry_.end_offset = std::min(producer_expiry_.end_offset, log_end_offset_);
      states.expire(producer_expiry_);
      producers_ = std::make_unique<ProducerStates>(std::move(states));
      producers_->unstable().on_high_watermark(high_watermark_);
    } else if (auto removed = remove_snapshot(snapshots_.back()); !removed) {
      return std::unexpected(removed.error());
    }
  }
  return producers_.get();
}

Result<std::vector<ProducerInfo>> Log::producers() {
  const auto states = TRY(producer_states());
  return states->list();
}

void Log::expire_producers(TimeMs now_ms) {
  producer_expiry_ = {.checked_ms = now_ms,
                      .timestamp_max = sub_sat(now_ms.wall, config_->producer_id_expiration_ms),
                      .end_offset = log_end_offset_};
  if (producers_) {
    producers_->expire(producer_expiry_);
  }
  verifications_.expire(now_ms.wall, config_->producer_id_expiration_ms);
}

// Reads the newest snapshot at or below `offset_max`. Returns the offset up to which it tells; without
// one, the base of the segment in which the records start.
Result<int64_t> Log::load_snapshot(int64_t offset_max, ProducerStates& states) {
  states = {};
  for (size_t left = snapshots_.size(); left > 0; --left) {
    const int64_t offset = snapshots_[left - 1];
    if (offset > offset_max) {
      continue;
    }
    const auto bytes =
        TRY(read_file(files_, directory_ + "/" + segment_file_name(offset, snapshot_suffix)));
    auto decoded = ProducerStates::decode_snapshot(bytes_of(bytes.value_or("")));
    if (decoded) {
      states = std::move(*decoded);
      return std::max(log_start_offset_, offset);
    }
    TRY(remove_snapshot(offset));  // torn: an older one will do
  }
  const bool is_empty = log_start_offset_ == log_end_offset_;
  return is_empty ? log_start_offset_ : segments_[segment_of(log_start_offset_)]->base_offset();
}

// Brings `states`, which hold for `covered`, up to the log end. False when the batches from `from` on
// say something else than they do.
Result<bool> Log::replay_producers(int64_t from, int64_t covered, ProducerStates& states) {
  if (from >= log_end_offset_) {
    return true;
  }
  ProducerStates earlier;
  std::optional<bool> agrees;
  const auto compare = [&] {
    agrees = states.agrees_with(earlier, from);
    states.recall(earlier);
  };
  const auto replayed = replay(from, [&](const BatchView& batch) {
    if (batch.base_offset() < covered) {
      earlier.update(batch);
      return;
    }
    if (!agrees) {
      compare();
    }
    states.update(batch);
  });
  if (!replayed) {
    return std::unexpected(replayed.error());
  }
  if (!agrees) {
    compare();
  }
  return *agrees;
}

}  // namespace kafka
