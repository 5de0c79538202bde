// The side of a Segment that faces its indexes: loading, rebuilding, closing and cutting them.
#include "broker/base/check.h"
#include "broker/core/log/file_names.h"
#include "broker/core/log/segment.h"

namespace kafka {

namespace {
constexpr int32_t rebuild_interval_bytes = 4096;  // for an index that is made anew
}

// ---- Indexes and the tail, at first use ----

Result<> Segment::load_indexes() {
  Loaded& state = loaded();
  if (state.offsets.loaded()) {
    return {};
  }
  if (size_ == 0) {
    TRY(state.times.reset());
    return state.offsets.reset();
  }
  TRY(state.times.load());
  TRY(state.offsets.load());
  const auto fit = TRY(indexes_fit());
  return fit ? Result<>{} : rebuild_indexes(rebuild_interval_bytes);
}

Result<bool> Segment::indexes_fit() {
  Loaded& state = loaded();
  const auto offset = state.offsets.last();
  const auto time = state.times.last();
  if (!offset || !time) {
    return std::unexpected(offset ? time.error() : offset.error());
  }
  if (!offset->has_value()) {
    return size_ <= rebuild_interval_bytes;  // so small that no entry is due
  }
  return (*offset)->relative_offset >= 0 && (*offset)->position > 0 &&
         (*offset)->position < size_ && time->has_value() && (*time)->relative_offset >= 0;
}

// Retention rests on the newest time entry: the batch that it names has to have that timestamp.
Result<bool> Segment::newest_time_fits() {
  const auto time = TRY(loaded().times.last());
  if (!time.has_value()) {
    return true;
  }
  const int64_t timestamp = time->timestamp;
  const auto found = find(loaded().times.offset_of(*time));
  if (!found && found.error().code == ErrorCode::KafkaStorageError) {
    return std::unexpected(found.error());
  }
  return found && found->has_value() && (*found)->max_timestamp == timestamp;
}

Result<> Segment::rebuild_indexes(int32_t index_interval_bytes) {
  Loaded& state = loaded();
  TRY(state.offsets.reset());
  TRY(state.times.reset());
  state.largest = {};
  state.bytes_since_index_entry = 0;
  auto opened = TRY(file());
  BatchCursor cursor(*opened, 0, size_);
  while (true) {
    const auto found = TRY(cursor.next());
    if (!found.has_value()) {
      break;
    }
    TRY(index_batch(BatchSummary::of(*found), index_interval_bytes));
  }
  state.tail_known = true;
  return write_indexes();
}

// Where to start looking for an offset. The index is believed if the batch it points to is there:
// one that belongs to another life of the file is made anew.
Result<int64_t> Segment::position_before(int64_t offset) {
  TRY(load_indexes());
  const auto entry = TRY(loaded().offsets.entry_before(offset));
  if (entry.position == 0) {
    return 0;
  }
  const auto batch = batch_at(entry.position);
  if (batch && batch->has_value() &&
      (*batch)->last_offset == base_offset_ + entry.relative_offset) {
    return entry.position;
  }
  if (!batch && batch.error().code == ErrorCode::KafkaStorageError) {
    return std::unexpected(batch.error());
  }
  TRY(rebuild_indexes(rebuild_interval_bytes));
  return loaded().offsets.position_before(offset);
}

Result<int64_t> Segment::offset_behind(int64_t position) {
  TRY(load_indexes());
  return loaded().offsets.offset_behind(position);
}

Result<> Segment::load_tail() {
  Loaded& state = loaded();
  if (auto indexes = load_indexes(); !indexes || state.tail_known) {
    return indexes;
  }
  const auto position = position_before(INT64_MAX);
  if (!position || state.tail_known) {
    return position ? Result<>{} : std::unexpected(position.error());
  }
  const auto fits = newest_time_fits();
  if (!fits || state.tail_known) {
    return fits ? Result<>{} : std::unexpected(fits.error());
  }
  if (!*fits) {
    return rebuild_indexes(rebuild_interval_bytes);
  }
  const auto time = state.times.last();
  auto opened = file();
  if (!time || !opened) {
    return std::unexpected(time ? opened.error() : time.error());
  }
  state.largest = {};
  if (time->has_value()) {
    state.largest = {(*time)->timestamp, state.times.offset_of(**time)};
  }
  state.bytes_since_index_entry = size_ - *position;
  BatchCursor cursor(**opened, *position, size_);
  while (true) {
    const auto found = TRY(cursor.next());
    if (!found.has_value()) {
      break;
    }
    const BatchView& batch = found->batch;
    if (batch.max_timestamp() > state.largest.timestamp) {
      state.largest = {batch.max_timestamp(), batch.last_offset()};
    }
  }
  state.tail_known = true;
  return {};
}

// An entry of the offset index stands for the batch that brings the bytes since the last entry over
// the interval; the entry of the time index beside it tells the largest time up to that batch.
Result<> Segment::index_batch(const BatchSummary& batch, int32_t index_interval_bytes) {
  Loaded& state = loaded();
  if (batch.max_timestamp > state.largest.timestamp) {
    state.largest = {batch.max_timestamp, batch.last_offset};
  }
  if (state.bytes_since_index_entry > index_interval_bytes) {
    state.offsets.add(batch.last_offset, batch.position);
    TRY(state.times.add(state.largest.timestamp, state.largest.offset));
    state.bytes_since_index_entry = 0;
  }
  state.bytes_since_index_entry += batch.size;
  return {};
}

// ---- Cutting, closing ----

Result<> Segment::truncate(int64_t position, int64_t offset) {
  CHECK(position <= size_, "{} of {} in {}", position, size_, path(log_suffix));
  Loaded& state = loaded();
  TRY(load_indexes());
  // Indexes first: an entry that points behind the end of the file must never be left.
  TRY(state.offsets.truncate_to_position(position));
  TRY(state.times.truncate_to_offset(offset));
  TRY(state.aborted.truncate_to_offset(offset));
  state.tail_known = false;
  state.first_timestamp.reset();
  return cut_file(position);
}

// Synced at once: otherwise a power loss could bring back batches of the history that was cut,
// behind those of the new one.
Result<> Segment::cut_file(int64_t position) {
  auto opened = TRY(file());
  TRY(opened->truncate(position));
  size_ = position;
  return opened->sync();
}

Result<> Segment::write_indexes() {
  if (!loaded_) {
    return {};
  }
  auto written = loaded_->offsets.write_pending();
  return written ? loaded_->times.write_pending() : written;
}

Result<> Segment::finish_indexes() {
  if (size_ == 0) {
    return {};
  }
  TRY(load_tail());
  Loaded& state = loaded();
  TRY(state.times.add(state.largest.timestamp, state.largest.offset));
  TRY(write_indexes());
  TRY(state.offsets.make_sure_it_exists());
  return state.times.make_sure_it_exists();
}

Result<> Segment::prepare_syncs(bool with_indexes,
                                std::vector<std::unique_ptr<PendingSync>>& syncs) {
  auto opened = TRY(file());
  auto log_sync = TRY(opened->prepare_sync());
  syncs.push_back(std::move(log_sync));
  // Nothing shows later that an entry is missing, so it has to be as durable as the marker.
  auto aborted_sync = TRY(loaded().aborted.prepare_sync());
  if (aborted_sync) {
    syncs.push_back(std::move(aborted_sync));
  }
  if (!with_indexes) {
    return {};
  }
  TRY(load_indexes());
  auto offsets_sync = loaded().offsets.prepare_sync();
  auto times_sync = loaded().times.prepare_sync();
  if (!offsets_sync || !times_sync) {
    return std::unexpected(offsets_sync ? times_sync.error() : offsets_sync.error());
  }
  if (*offsets_sync) {
    syncs.push_back(std::move(*offsets_sync));
  }
  if (*times_sync) {
    syncs.push_back(std::move(*times_sync));
  }
  return {};
}

Result<std::vector<std::string>> Segment::rename_files(std::string_view ending) {
  forget_files();
  std::vector<std::string> paths;
  for (const std::string_view suffix :
       {log_suffix, index_suffix, time_index_suffix, transaction_index_suffix}) {
    const std::string from = path(suffix);
    const auto status = TRY(files_.status(from));
    if (status.has_value()) {
      const std::string to =
          fmt::format("{}/{}{}", directory_, segment_file_name(base_offset_, suffix), ending);
      TRY(files_.rename(from, to));
      paths.push_back(to);
    }
  }
  ending_ = ending;
  return paths;
}

}  // namespace kafka
