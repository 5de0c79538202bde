// Recovery of one segment after an unclean stop: which batches are whole and valid.
//
//    | trusted: below the recovery point | scanned: checksum, offsets grow | torn: cut |
//                                        ^ newest index entry that can be believed
#include <algorithm>

#include "broker/base/check.h"
#include "broker/core/log/segment.h"

namespace kafka {

Result<int64_t> Segment::trusted_position(int64_t trusted) {
  Loaded& state = loaded();
  TRY(state.offsets.load());
  TRY(state.times.load());
  const auto offsets_sorted = state.offsets.is_sorted();
  const auto times_sorted = state.times.is_sorted();
  if (!offsets_sorted || !times_sorted) {
    return std::unexpected(offsets_sorted ? times_sorted.error() : offsets_sorted.error());
  }
  if (!*offsets_sorted || !*times_sorted || state.times.empty()) {
    return 0;
  }
  const auto entry = TRY(state.offsets.entry_before(trusted - 1));
  if (entry.position <= 0 || entry.position >= size_) {
    return 0;
  }
  const auto batch = batch_at(entry.position);
  const bool matches =
      batch && batch->has_value() && (*batch)->last_offset == base_offset_ + entry.relative_offset;
  return matches ? entry.position : 0;
}

Result<Segment::Recovery> Segment::recover(const Suspect& suspect, int32_t index_interval_bytes,
                                           const std::function<void(const BatchView&)>& visit) {
  const auto start = TRY(suspect.from > base_offset_ ? trusted_position(suspect.from) : 0);
  auto recovery = scan(start, suspect, index_interval_bytes, visit);
  if (recovery && start > 0 && recovery->next_offset == base_offset_) {
    // Even the batch that the index points to is damaged: the file was cut below the synced part.
    recovery = scan(0, suspect, index_interval_bytes, visit);
  }
  if (!recovery) {
    return recovery;
  }
  const int64_t good_end = size_ - recovery->cut_bytes;
  if (recovery->cut_bytes > 0 && recovery->next_offset < suspect.synced_to) {
    // The rest gets a file of its own, so it cannot have this segment's base offset.
    const auto next =
        find_behind_damage(good_end + 1, std::max(recovery->next_offset, base_offset_ + 1),
                           std::min(suspect.synced_to, suspect.end_max));
    auto rest =
        next && next->has_value() ? move_rest(**next) : Result<std::unique_ptr<Segment>>(nullptr);
    if (!next || !rest) {
      return std::unexpected(next ? rest.error() : next.error());
    }
    recovery->cut_bytes -= *rest ? (*rest)->size() : 0;
    recovery->rest = std::move(*rest);
  }
  if (good_end < size_) {
    TRY(cut_file(good_end));
  }
  loaded().tail_known = true;
  TRY(write_indexes());
  return recovery;
}

Result<Segment::Recovery> Segment::scan(int64_t position, const Suspect& suspect,
                                        int32_t index_interval_bytes,
                                        const std::function<void(const BatchView&)>& visit) {
  auto opened = TRY(file());
  const auto kept = TRY(keep_indexes_below(position));
  if (!kept) {
    return scan(0, suspect, index_interval_bytes, visit);
  }
  Recovery recovery{.next_offset = base_offset_};
  BatchScanner scanner(*opened, position, size_);
  int64_t good_end = position;
  while (true) {
    const auto found = TRY(scanner.next(suspect.synced_to));
    if (!found.has_value()) {
      recovery.torn_end = torn_end_at(good_end, recovery.next_offset);
      break;
    }
    const BatchView& batch = found->batch;
    if (batch.base_offset() < recovery.next_offset || batch.last_offset_delta() < 0 ||
        batch.last_offset() - base_offset_ > INT32_MAX || batch.next_offset() > suspect.end_max) {
      break;
    }
    visit(batch);
    TRY(index_batch(BatchSummary::of(*found), index_interval_bytes));
    recovery.next_offset = batch.next_offset();
    good_end = found->end();
  }
  recovery.scanned_bytes = good_end - position;
  recovery.cut_bytes = size_ - good_end;
  return recovery;
}

// The header of a batch that is not whole still tells which offsets it had, if it is one.
int64_t Segment::torn_end_at(int64_t position, int64_t next_offset) {
  const auto torn = batch_at(position);
  if (!torn || !torn->has_value()) {
    return 0;
  }
  const int64_t records = (*torn)->last_offset - (*torn)->base_offset + 1;
  const bool goes_on = (*torn)->base_offset == next_offset && records > 0;
  return goes_on && records <= (*torn)->size ? next_offset + records : 0;
}

Result<bool> Segment::keep_indexes_below(int64_t position) {
  Loaded& state = loaded();
  state.tail_known = false;
  state.largest = {};
  state.bytes_since_index_entry = 0;
  if (position == 0) {
    auto reset = state.offsets.reset();
    reset = reset ? state.times.reset() : reset;
    return reset ? Result<bool>(true) : std::unexpected(reset.error());
  }
  const auto batch = TRY(batch_at(position));
  auto cut = state.offsets.truncate_to_position(position);
  cut = cut ? state.times.truncate_to_offset(batch->base_offset) : cut;
  if (!cut) {
    return std::unexpected(cut.error());
  }
  const auto offset = state.offsets.last();
  const auto time = state.times.last();
  if (!offset || !time) {
    return std::unexpected(offset ? time.error() : offset.error());
  }
  state.bytes_since_index_entry = position - (offset->has_value() ? (*offset)->position : 0);
  if (time->has_value()) {
    state.largest = {(*time)->timestamp, state.times.offset_of(**time)};
  }
  const auto fits = newest_time_fits();
  return fits && state.tail_known ? Result<bool>(false) : fits;  // the indexes were made anew
}

}  // namespace kafka
