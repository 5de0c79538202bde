// Log: appends batches and rolls segments.
//
//   check all batches -> roll if they do not fit -> offsets and epoch in place -> one write
//                                                   -> indexes, epochs, producers, log end
//
// Every step that can fail comes before the write or is the write; later steps only change memory.
#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/log/epochs.h"
#include "broker/core/log/log.h"
#include "broker/core/log/position_cache.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"

namespace kafka {

Result<> Log::fit_for_appending() const {
  if (broken_) {
    return fail(
        ErrorCode::KafkaStorageError,
        fmt::format("{} is closed for writing because an earlier write failed", directory_));
  }
  return {};
}

Result<AppendInfo> Log::append_as_leader(std::span<uint8_t> batches, int32_t leader_epoch,
                                         TimeMs now_ms, const AppendTerms& terms) {
  TRY(fit_for_appending());
  if (log_end_offset_ < used_offsets_end_) {
    TRY(skip_lost_offsets(leader_epoch, now_ms));
  }
  auto producers = TRY(producer_states());
  AppendInfo info{.log_start_offset = log_start_offset_, .leader_epoch = leader_epoch};
  Result<std::optional<ProducerStates::AppendedBatch>> verdict;
  int64_t max_timestamp = no_timestamp;
  int64_t next_offset = log_end_offset_;
  appending_.clear();
  const auto walked = for_each_batch(
      batches,
      [&](const BatchView& batch) {
        appending_.push_back({.base_offset = next_offset,
                              .last_offset = next_offset + batch.last_offset_delta(),
                              .max_timestamp = stamps_time() ? now_ms.wall : batch.max_timestamp(),
                              .leader_epoch = leader_epoch,
                              .position = batch.bytes().data() - batches.data(),
                              .size = static_cast<int64_t>(batch.size())});
        max_timestamp = std::max(max_timestamp, appending_.back().max_timestamp);
        next_offset += int64_t{batch.last_offset_delta()} + 1;
        verdict = producers->check(batch, terms, verifications_.find(batch.producer_id()));
        return verdict && !verdict->has_value();
      },
      Tail::MustBeWhole);
  if (!walked) {
    return std::unexpected(walked.error());
  }
  if (appending_.empty()) {
    return info;
  }
  // Only the leader refuses this: a follower must copy what was stored under a larger segment.bytes.
  const auto bytes = static_cast<int64_t>(batches.size());
  if (bytes > config_->segment_bytes) {
    return fail(ErrorCode::RecordListTooLarge,
                fmt::format("{} bytes in one request, a segment may have {}", bytes,
                            config_->segment_bytes));
  }
  // As in Apache Kafka, the log rolls for a refused or repeated batch, too.
  TRY(make_room(bytes, max_timestamp, next_offset - 1, now_ms));
  const auto original = TRY(verdict);
  if (!original) {
    return append_checked(batches, info, now_ms);
  }
  info.duplicate = true;
  info.first_offset = original->first_offset;
  info.last_offset = original->last_offset;
  info.log_append_time_ms = original->timestamp;  // for both timestamp types, as in Kafka
  return info;
}

// The batches passed their checks, and fit into the active segment: assigns their offsets.
Result<AppendInfo> Log::append_checked(std::span<uint8_t> batches, AppendInfo info, TimeMs now_ms) {
  const bool stamp = stamps_time();
  info.first_offset = appending_.front().base_offset;
  info.last_offset = appending_.back().last_offset;
  info.log_append_time_ms = stamp ? now_ms.wall : no_timestamp;
  TRY(assign_epoch(info.leader_epoch, info.first_offset));
  for (const BatchSummary& batch : appending_) {
    const auto bytes =
        batches.subspan(static_cast<size_t>(batch.position), static_cast<size_t>(batch.size));
    set_base_offset(bytes, batch.base_offset);
    set_partition_leader_epoch(bytes, batch.leader_epoch);
    if (stamp) {
      set_max_timestamp(bytes, now_ms.wall, true);
    }
  }
  TRY(write_batches(batches));
  return info;
}

Result<AppendInfo> Log::append_as_follower(std::span<const uint8_t> batches, int64_t now_ms,
                                           const Epochs* leader_epochs) {
  TRY(fit_for_appending());
  TRY(producer_states());
  appending_.clear();
  int64_t expected = log_end_offset_;
  int64_t max_timestamp = no_timestamp;
  bool in_order = true;
  const auto walked = for_each_batch(
      batches,
      [&](const BatchView& batch) {
        in_order = batch.base_offset() >= expected && batch.last_offset_delta() >= 0;
        appending_.push_back(BatchSummary::of({batch, batch.bytes().data() - batches.data()}));
        expected = batch.next_offset();
        max_timestamp = std::max(max_timestamp, batch.max_timestamp());
        return in_order;
      },
      Tail::MustBeWhole);
  if (!walked) {
    return std::unexpected(walked.error());
  }
  AppendInfo info{.log_start_offset = log_start_offset_};
  if (appending_.empty()) {
    return info;
  }
  if (!in_order) {
    return fail(ErrorCode::OffsetOutOfRange,
                fmt::format("{}: a batch at offset {} does not continue from log end {}",
                            directory_, appending_.back().base_offset, log_end_offset_));
  }
  info.first_offset = appending_.front().base_offset;
  info.last_offset = appending_.back().last_offset;
  info.leader_epoch = appending_.back().leader_epoch;
  TRY(make_room(static_cast<int64_t>(batches.size()), max_timestamp, info.last_offset, now_ms));
  TRY(assign_fetched_epochs(leader_epochs));
  TRY(write_batches(batches));
  used_offsets_end_ = 0;  // the leader's records at these offsets are the valid ones
  return info;
}

Result<> Log::write_batches(std::span<const uint8_t> batches) {
  Segment& active = *segments_.back();
  const int64_t start = active.size();
  changed_ = true;
  bool broken = false;
  if (auto written = active.append(batches, appending_, config_->index_interval_bytes, broken);
      !written) {
    if (broken) {
      break_down(written.error());
    }
    return written;
  }
  const int64_t old_end = std::exchange(log_end_offset_, appending_.back().last_offset + 1);
  if (!positions_) {
    positions_ = std::make_unique<PositionCache>();
  }
  positions_->add(appending_.front().base_offset, active.base_offset(),
                  start + appending_.front().position);
  for (const BatchSummary& batch : appending_) {
    const auto view = BatchView::of_header(
        batches.subspan(static_cast<size_t>(batch.position), static_cast<size_t>(batch.size)));
    CHECK(view.has_value(), "{}: {}", directory_, view.error().message);
    if (view->is_transactional()) {
      verifications_.on_append(*view);
    }
    const auto aborted = producers_->update(*view);
    if (auto noted = aborted ? note_aborted(*aborted) : Result<>{}; !noted) {
      // Readers would miss the abort, so the append is taken back.
      if (auto cut = active.truncate(start, old_end); !cut) {
        break_down(cut.error());
      }
      log_end_offset_ = old_end;
      positions_.reset();
      producers_.reset();
      return noted;
    }
  }
  const bool due = log_end_offset_ - recovery_point_ >= config_->flush_messages;
  return due ? flush() : Result<>{};
}

// An epoch's first batch writes the checkpoint; after a crash it is rebuilt from the batches.
Result<> Log::assign_epoch(int32_t epoch, int64_t offset) {
  if (epoch >= 0) {
    auto known = TRY(epochs());
    const bool begins = known->assign(epoch, offset);
    TRY(begins ? write_epochs() : write_missing_epochs());
  }
  leader_epoch_ = no_epoch;
  return {};
}

Result<> Log::assign_fetched_epochs(const Epochs* leader_epochs) {
  int64_t gap_start = log_end_offset_;
  for (const BatchSummary& batch : appending_) {
    if (leader_epochs != nullptr) {
      auto known = TRY(epochs());
      if (known->assign_in_gap(*leader_epochs, gap_start,
                               {batch.leader_epoch, batch.base_offset})) {
        TRY(write_epochs(Durable::AtOnce));  // no batch would tell them again
      }
    }
    TRY(assign_epoch(batch.leader_epoch, batch.base_offset));
    gap_start = batch.last_offset + 1;
  }
  return {};
}

// ---- Rolling ----

// How much earlier than segment.ms this segment rolls. It differs between segments and between
// partitions, so that partitions that were created together do not roll together.
static int64_t roll_jitter_ms(const LogConfig& config, const std::string& directory,
                              const Segment& segment) {
  if (config.segment_jitter_ms <= 0) {
    return 0;
  }
  SeededRandom random(std::hash<std::string>{}(directory) +
                      static_cast<uint64_t>(segment.base_offset()));
  return static_cast<int64_t>(random.below(static_cast<uint64_t>(config.segment_jitter_ms)));
}

Result<> Log::make_room(int64_t bytes, int64_t max_timestamp, int64_t last_offset, int64_t now_ms) {
  Segment& active = *segments_.back();
  const bool offsets_fit = last_offset - active.base_offset() <= INT32_MAX;
  if (active.size() == 0) {
    return offsets_fit ? Result<>{} : roll_at(appending_.front().base_offset, now_ms);
  }
  const auto first_timestamp = active.first_timestamp();
  const auto full = active.indexes_full(config_->segment_index_bytes);
  if (!first_timestamp || !full) {
    return std::unexpected(full ? first_timestamp.error() : full.error());
  }
  const bool by_record_time = *first_timestamp >= 0;
  const int64_t age_ms =
      by_record_time ? max_timestamp - *first_timestamp : now_ms - active.created_ms();
  if (offsets_fit && !*full && active.size() + bytes <= config_->segment_bytes &&
      age_ms <= config_->segment_ms - roll_jitter_ms(*config_, directory_, active)) {
    return {};
  }
  // In a compacted topic the leader may skip offsets. A gap between segments would look like lost
  // records (lost_records.cc), so the gap goes inside the new segment.
  const bool gap_fits = last_offset - log_end_offset_ <= INT32_MAX;
  return roll_at(gap_fits ? log_end_offset_ : appending_.front().base_offset, now_ms);
}

Result<> Log::roll(int64_t now_ms) {
  TRY(fit_for_appending());
  return segments_.back()->size() == 0 ? Result<>{} : roll_at(log_end_offset_, now_ms);
}

Result<> Log::roll_at(int64_t offset, int64_t now_ms) {
  Segment& active = *segments_.back();
  changed_ = true;
  const bool makes_way = active.size() == 0;  // an empty segment too far below
  if (!makes_way) {
    TRY(active.finish_indexes());
    TRY(write_snapshot(offset));
  }
  auto segment = std::make_unique<Segment>(files_, directory_, offset, 0, now_ms);
  TRY(segment->create());
  directory_unsynced_.set();
  segments_.push_back(std::move(segment));
  if (makes_way) {
    if (auto dropped = drop_segments(segments_.size() - 2, segments_.size() - 1, -1); !dropped) {
      break_down(dropped.error());
      return dropped;
    }
  }
  return {};
}

}  // namespace kafka
