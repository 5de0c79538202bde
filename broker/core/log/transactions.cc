// Log: what readers of committed data need to know, and what has to be true before a transaction
// begins here. Note: notes/transactions.md
#include <algorithm>
#include <ranges>

#include "broker/core/log/log.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/log/segment.h"

namespace kafka {

// ---- The last stable offset ----

// A transaction may have begun below the log start: DeleteRecords and retention do not wait for it.
Result<int64_t> Log::last_stable_offset(int64_t high_watermark) {
  on_high_watermark(high_watermark);
  auto states = TRY(producer_states());
  const int64_t unstable = std::max(states->unstable().first_offset(), log_start_offset_);
  return std::min(unstable, high_watermark);
}

void Log::on_high_watermark(int64_t high_watermark) {
  high_watermark_ = high_watermark;
  if (producers_) {
    producers_->unstable().on_high_watermark(high_watermark);
  }
}

// ---- Aborted transactions ----

Result<> Log::note_aborted(const AbortedTransaction& aborted) {
  TransactionIndex& index = segments_[segment_of(aborted.last_offset)]->aborted_transactions();
  const auto added = index.add(aborted);
  if (index.count() == 1) {
    directory_unsynced_.set();
  }
  return added;
}

Result<std::vector<AbortedTransaction>> Log::aborted_transactions(int64_t first, int64_t end) {
  std::vector<AbortedTransaction> found;
  for (size_t i = segment_of(first); i < segments_.size(); ++i) {
    const auto complete = TRY(segments_[i]->aborted_transactions().collect(first, end, found));
    if (complete) {
      break;
    }
  }
  return found;
}

Result<std::vector<AbortedTransaction>> Log::aborted_in(const LogRead& read, int64_t offset) {
  if (read.segment_base == no_offset) {
    return std::vector<AbortedTransaction>{};
  }
  const size_t segment = segment_of(read.segment_base);
  const auto behind =
      TRY(segments_[segment]->offset_behind(read.records.position + read.records.length));
  return aborted_transactions(offset, std::min({behind, log_end_offset_, base_after(segment)}));
}

// After an unclean stop, index entries at or above `from` may describe lost batches, and other
// entries may be missing.
Result<> Log::rebuild_transaction_indexes(int64_t from, bool markers_follow) {
  for (size_t i = segment_of(from); i < segments_.size(); ++i) {
    TRY(segments_[i]->aborted_transactions().recover_below(from));
  }
  if (!markers_follow) {
    return {};
  }
  ProducerStates states;
  const auto covered = TRY(load_snapshot(from, states));
  Result<> noted;
  TRY(replay(covered, [&](const BatchView& batch) {
    const auto aborted =
        batch.base_offset() >= covered ? states.update(batch) : std::optional<AbortedTransaction>{};
    if (aborted && aborted->last_offset >= from && noted) {
      noted = note_aborted(*aborted);
    }
  }));
  return noted;
}

// Of the segments that have offsets in [from, end).
Result<> Log::sync_transaction_indexes(int64_t from, int64_t end) {
  for (size_t i = segment_of(from); i <= segment_of(end - 1); ++i) {
    auto sync = TRY(segments_[i]->aborted_transactions().prepare_sync());
    if (sync) {
      TRY(sync->run());
    }
  }
  return files_.sync_directory(directory_);
}

// ---- Verification ----

Result<uint64_t> Log::begin_verification(int64_t producer_id,
                                         const Verifications::Verification& first) {
  auto states = TRY(producer_states());
  const auto open = TRY(states->has_open_transaction(producer_id, first.epoch));
  return open ? 0 : verifications_.begin(producer_id, first);
}

}  // namespace kafka
