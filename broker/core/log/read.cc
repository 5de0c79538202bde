// Log: reading ranges of segment files.
//
//   find the segment (bisect in memory) -> find the position (tail cache, or index and a walk over
//   a few headers) -> check the first header -> bound the range by max_offset and max_bytes -> a
//   FileSlice; no record is copied
#include <algorithm>

#include "broker/base/check.h"
#include "broker/core/log/log.h"
#include "broker/core/log/position_cache.h"
#include "broker/core/log/segment.h"

namespace kafka {

// The last segment whose base offset is at most `offset`.
size_t Log::segment_of(int64_t offset) const {
  const auto above = std::ranges::upper_bound(
      segments_, offset, {}, [](const auto& segment) { return segment->base_offset(); });
  return above == segments_.begin() ? 0 : static_cast<size_t>(above - segments_.begin()) - 1;
}

// Where the first batch that ends at or above `offset` starts; nullopt: after this segment.
Result<std::optional<int64_t>> Log::position_of(size_t segment, int64_t offset) {
  Segment& place = *segments_[segment];
  if (place.size() > 0 && offset <= place.base_offset()) {
    return 0;
  }
  if (positions_) {
    if (const auto known = positions_->find(offset, place.base_offset())) {
      return known;
    }
  }
  const auto found = TRY(place.find(offset));
  return found.has_value() ? std::optional(found->position) : std::nullopt;
}

Result<LogRead> Log::read(int64_t offset, int32_t max_bytes, int64_t max_offset,
                          bool min_one_batch) {
  if (offset < log_start_offset_ || offset > log_end_offset_) {
    return fail(ErrorCode::OffsetOutOfRange,
                fmt::format("{} has offsets {} to {}, not {}", directory_, log_start_offset_,
                            log_end_offset_, offset));
  }
  max_offset = std::min(max_offset, log_end_offset_);
  if (offset >= max_offset) {
    return LogRead{};
  }
  // Compaction may leave a segment that ends below the next one's base: continue in the next.
  for (size_t i = segment_of(offset); i < segments_.size(); ++i) {
    const auto position = TRY(position_of(i, offset));
    if (position.has_value()) {
      return read_segment(i, *position, max_bytes, max_offset, min_one_batch);
    }
  }
  return LogRead{};
}

Result<LogRead> Log::read_segment(size_t index, int64_t position, int32_t max_bytes,
                                  int64_t max_offset, bool min_one_batch) {
  Segment& segment = *segments_[index];
  const bool to_the_end = index + 1 < segments_.size()
                              ? max_offset >= segments_[index + 1]->base_offset()
                              : max_offset >= log_end_offset_;
  int64_t end = segment.size();
  if (!to_the_end) {
    const auto bound = TRY(position_of(index, max_offset));
    end = bound.value_or(end);
  }
  LogRead read{.records = {},
               .available_bytes = end - position,
               .bound_is_in_later_segment = to_the_end && index + 1 < segments_.size()};
  int64_t length = std::min<int64_t>(end - position, std::max(max_bytes, 0));
  if (max_bytes == 0 && !min_one_batch) {  // Apache Kafka names aborted transactions even then
    read.records.position = position;
    read.segment_base = segment.base_offset();
    return read;
  }
  if (position >= end) {
    return read;
  }
  // No reader can get past a damaged header, so it gets CORRUPT_MESSAGE in place of those bytes.
  const auto first = TRY(segment.batch_at(position));
  CHECK(first.has_value(), "{}: no batch at {}", segment.path(".log"), position);
  if (first->end() > segment.size()) {
    return fail(ErrorCode::CorruptMessage,
                fmt::format("{}: the batch at position {} reaches beyond the end at {}",
                            segment.path(".log"), position, segment.size()));
  }
  if (first->size > length) {
    if (!min_one_batch) {
      return read;
    }
    length = std::min(first->size, end - position);
  }
  auto file = TRY(segment.file());
  read.records = TRY(file->slice(position, static_cast<int32_t>(length)));
  read.segment_base = segment.base_offset();
  return read;
}

Result<int64_t> Log::bytes_between(int64_t first, int64_t end) {
  int64_t bytes = 0;
  for (size_t i = segment_of(first); i < segments_.size() && segments_[i]->base_offset() < end;
       ++i) {
    const int64_t size = segments_[i]->size();
    const auto from = TRY(position_of(i, first));
    const auto to =
        TRY(base_after(i) <= end ? Result<std::optional<int64_t>>(size) : position_of(i, end));
    bytes += to.value_or(size) - from.value_or(size);
  }
  return bytes;
}

Result<Bytes> Log::read_bytes(int64_t offset, int32_t max_bytes, int64_t max_offset) {
  const auto found = TRY(read(offset, max_bytes, max_offset, true));
  Bytes bytes(static_cast<size_t>(found.records.length));
  if (bytes.empty()) {
    return bytes;
  }
  const auto copied = TRY(files_.read_slice(found.records, bytes));
  bytes.resize(copied);
  const auto whole = TRY(for_each_batch(bytes, [](const BatchView&) {}));
  bytes.resize(whole);
  return bytes;
}

}  // namespace kafka
