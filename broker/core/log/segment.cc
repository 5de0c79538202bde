#include "broker/core/log/segment.h"

#include <algorithm>
#include <array>

#include "broker/base/check.h"
#include "broker/config/log_config.h"
#include "broker/core/log/file_names.h"

namespace kafka {

BatchSummary BatchSummary::of(const BatchAt& found) {
  return {.base_offset = found.batch.base_offset(),
          .last_offset = found.batch.last_offset(),
          .max_timestamp = found.batch.max_timestamp(),
          .leader_epoch = found.batch.partition_leader_epoch(),
          .position = found.position,
          .size = static_cast<int64_t>(found.batch.size())};
}

Segment::Segment(Files& files, const std::string& directory, int64_t base_offset, int64_t size,
                 int64_t created_ms, std::string_view ending)
    : files_(files),
      directory_(directory),
      base_offset_(base_offset),
      size_(size),
      created_ms_(created_ms),
      ending_(ending) {}

Segment::~Segment() = default;

std::string Segment::path(std::string_view suffix) const {
  const std::string name = segment_file_name(base_offset_, suffix);
  std::string whole;
  whole.reserve(directory_.size() + 1 + name.size() + ending_.size());  // a new log makes four
  whole.append(directory_).append("/").append(name).append(ending_);
  return whole;
}

Segment::Loaded& Segment::loaded() {
  if (!loaded_) {
    loaded_ = std::make_unique<Loaded>(OffsetIndex(files_, path(index_suffix), base_offset_),
                                       TimeIndex(files_, path(time_index_suffix), base_offset_),
                                       TransactionIndex(files_, path(transaction_index_suffix)));
  }
  return *loaded_;
}

Result<> Segment::create() {
  auto file = TRY(files_.open(path(log_suffix), OpenMode::CreateIfMissing));
  loaded().file = std::move(file);
  return {};
}

Result<File*> Segment::file() {
  Loaded& state = loaded();
  if (!state.file) {
    auto opened = TRY(files_.open(path(log_suffix), OpenMode::Existing));
    state.file = std::move(opened);
  }
  return state.file.get();
}

// ---- Appending ----

// Every step that can fail comes before the write, or can be undone.
Result<> Segment::append(std::span<const uint8_t> bytes, std::span<const BatchSummary> batches,
                         int32_t index_interval_bytes, bool& broken) {
  TRY(prepare_appending());
  auto opened = TRY(file());
  if (auto written = opened->write_at(size_, bytes); !written) {
    broken = !opened->truncate(size_).has_value();
    return written;
  }
  auto indexed = index_appended(batches, index_interval_bytes);
  broken = !indexed;  // the batches are written, but their bookkeeping is incomplete
  return indexed;
}

Result<> Segment::note_appended(std::span<const BatchSummary> batches,
                                int32_t index_interval_bytes) {
  TRY(prepare_appending());
  return index_appended(batches, index_interval_bytes);
}

Result<> Segment::prepare_appending() {
  TRY(load_tail());
  return loaded().offsets.wants_to_be_written() ? write_indexes() : Result<>{};
}

Result<> Segment::index_appended(std::span<const BatchSummary> batches,
                                 int32_t index_interval_bytes) {
  const int64_t start = size_;
  size_ += batches.back().end();
  if (start == 0) {
    loaded().first_timestamp = batches.front().max_timestamp;
  }
  for (BatchSummary batch : batches) {
    batch.position += start;
    TRY(index_batch(batch, index_interval_bytes));
  }
  return {};
}

// ---- Finding ----

Result<std::optional<BatchSummary>> Segment::find(int64_t offset) {
  const auto position = position_before(offset);
  auto opened = file();
  if (!position || !opened) {
    return std::unexpected(position ? opened.error() : position.error());
  }
  BatchCursor cursor(**opened, *position, size_);
  while (true) {
    const auto found = TRY(cursor.next());
    if (!found.has_value()) {
      return std::nullopt;
    }
    if (found->batch.last_offset() >= offset) {
      return BatchSummary::of(*found);
    }
  }
}

Result<std::optional<BatchSummary>> Segment::batch_at(int64_t position) {
  if (position >= size_) {
    return std::nullopt;
  }
  auto opened = TRY(file());
  std::array<uint8_t, batch::header_bytes> header;
  const auto read = TRY(opened->read_at(position, header));
  const auto view = BatchView::of_header(std::span<const uint8_t>(header).first(read));
  if (!view) {
    return fail(view.error().code, fmt::format("{}: at position {}: {}", opened->path(), position,
                                               view.error().message));
  }
  return BatchSummary::of({*view, position});
}

Result<std::optional<BatchSummary>> Segment::first_batch() {
  return batch_at(0);
}

Result<Bytes> Segment::read_batch(int64_t position, int64_t size) {
  auto opened = TRY(file());
  Bytes bytes(static_cast<size_t>(size));
  const auto read = TRY(opened->read_at(position, bytes));
  bytes.resize(read);
  return bytes;
}

Result<> Segment::walk(int64_t offset, const std::function<void(const BatchView&)>& visit) {
  const auto first = find(offset);
  auto opened = file();
  if (!first || !opened) {
    return std::unexpected(first ? opened.error() : first.error());
  }
  if (!first->has_value()) {
    return {};
  }
  BatchCursor cursor(**opened, (*first)->position, size_);
  while (true) {
    const auto found = TRY(cursor.next());
    if (!found.has_value()) {
      return {};
    }
    if (!found->batch.is_control()) {
      visit(found->batch);
      continue;
    }
    const auto bytes = TRY(read_batch(found->position, static_cast<int64_t>(found->batch.size())));
    const auto whole = TRY(BatchView::at_front_of(bytes));
    visit(whole);
  }
}

Result<std::optional<BatchSummary>> Segment::last_batch() {
  if (size_ == 0) {
    return std::nullopt;
  }
  constexpr int64_t at_a_glance_bytes = 4096;  // no index is needed for that
  const auto position =
      size_ <= at_a_glance_bytes ? Result<int64_t>(0) : position_before(INT64_MAX);
  auto opened = file();
  if (!position || !opened) {
    return std::unexpected(position ? opened.error() : position.error());
  }
  std::optional<BatchSummary> last;
  BatchCursor cursor(**opened, *position, size_);
  while (true) {
    const auto found = TRY(cursor.next());
    if (!found.has_value()) {
      return last;
    }
    last = BatchSummary::of(*found);
  }
}

Result<int64_t> Segment::next_offset() {
  const auto last = TRY(last_batch());
  return last.has_value() ? last->last_offset + 1 : base_offset_;
}

Result<std::optional<TimestampAndOffset>> Segment::find_timestamp(int64_t timestamp,
                                                                  int64_t min_offset) {
  const auto largest = TRY(largest_timestamp());
  if (largest.timestamp < timestamp) {
    return std::nullopt;
  }
  const auto start = TRY(loaded().times.offset_before(timestamp));
  const auto position = position_before(std::max(start, min_offset));
  auto opened = file();
  if (!position || !opened) {
    return std::unexpected(position ? opened.error() : position.error());
  }
  BatchCursor cursor(**opened, *position, size_);
  while (true) {
    const auto found = TRY(cursor.next());
    if (!found.has_value()) {
      return std::nullopt;
    }
    if (found->batch.max_timestamp() < timestamp || found->batch.last_offset() < min_offset) {
      continue;
    }
    const auto record = find_in_batch(BatchSummary::of(*found), timestamp, min_offset);
    if (!record || record->has_value()) {
      return record;
    }
  }
}

Result<std::optional<TimestampAndOffset>> Segment::find_largest_timestamp() {
  const auto largest = TRY(largest_timestamp());
  const auto batch = TRY(find(largest.offset));
  if (!batch.has_value() || batch->max_timestamp != largest.timestamp) {
    return std::nullopt;
  }
  return find_in_batch(*batch, largest.timestamp, batch->base_offset);
}

Result<std::optional<TimestampAndOffset>> Segment::find_in_batch(const BatchSummary& found,
                                                                 int64_t timestamp,
                                                                 int64_t min_offset) {
  const auto bytes = TRY(read_batch(found.position, found.size));
  const auto batch = TRY(BatchView::at_front_of(bytes));
  RecordReader reader;
  TRY(reader.open(batch));
  RecordView record;
  while (true) {
    const auto more = TRY(reader.next(record));
    if (!more) {
      return std::nullopt;
    }
    if (record.timestamp >= timestamp && record.offset >= min_offset) {
      return TimestampAndOffset{record.timestamp, record.offset, found.leader_epoch};
    }
  }
}

Result<Segment::LargestTimestamp> Segment::largest_timestamp() {
  if (size_ == 0) {
    return LargestTimestamp{};
  }
  TRY(load_tail());
  return loaded().largest;
}

Result<int64_t> Segment::first_timestamp() {
  Loaded& state = loaded();
  if (!state.first_timestamp) {
    const auto first = TRY(first_batch());
    if (!first.has_value()) {
      return no_timestamp;
    }
    state.first_timestamp = first->max_timestamp;
  }
  return *state.first_timestamp;
}

Result<int64_t> Segment::modified_ms() {
  const auto status = TRY(files_.status(path(log_suffix)));
  if (!status.has_value()) {
    return fail(ErrorCode::KafkaStorageError, fmt::format("{} is missing", path(log_suffix)));
  }
  return status->modified_ms;
}

Result<int64_t> Segment::newest_ms() {
  const auto largest = TRY(largest_timestamp());
  return largest.timestamp >= 0 ? largest.timestamp : modified_ms();
}

Result<Segment::IndexBytes> Segment::index_bytes() {
  TRY(load_indexes());
  return IndexBytes{loaded().offsets.count() * static_cast<int64_t>(OffsetIndexEntry::bytes),
                    loaded().times.count() * static_cast<int64_t>(TimeIndexEntry::bytes)};
}

Result<bool> Segment::indexes_full(int64_t index_bytes_max) {
  TRY(load_indexes());
  const auto full = [&](int64_t entries, size_t bytes) {
    return entries >= index_bytes_max / static_cast<int64_t>(bytes);
  };
  // The time index keeps one place for the entry that closes it.
  return full(loaded().offsets.count(), OffsetIndexEntry::bytes) ||
         full(loaded().times.count() + 1, TimeIndexEntry::bytes);
}

}  // namespace kafka
