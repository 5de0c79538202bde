// The part of a cleaning that runs on other threads: it sees only its records, the new
// segment's file and the Scan.
#include "broker/core/log/cleaning_work.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace kafka {

void CleaningWork::run(Files& files) {
  outcome = is_sync() ? sync_all() : read(files);
  records = {};
}

Result<> CleaningWork::sync_all() {
  for (const auto& sync : syncs) {
    TRY(sync->run());
  }
  return {};
}

// From read_bytes on. The view is valid until the next call.
Result<BytesView> CleaningWork::read_next(Files& files, size_t bytes_max) {
  FileSlice rest = records;
  rest.position += read_bytes;
  rest.length -= static_cast<int32_t>(read_bytes);
  const size_t wanted = std::min(bytes_max, static_cast<size_t>(rest.length));
  scan->buffer.resize(std::max(scan->buffer.size(), wanted));
  const auto count = TRY(files.read_slice(rest, std::span(scan->buffer).first(wanted)));
  return BytesView(scan->buffer).first(count);
}

Result<> CleaningWork::read(Files& files) {
  do {
    const auto bytes = TRY(read_next(files, batch::header_bytes));
    const auto header = TRY(BatchView::of_header(bytes));
    if (std::cmp_greater(header.size(), records.length - read_bytes)) {
      return fail(ErrorCode::CorruptMessage,
                  fmt::format("the batch at offset {} is not whole", header.base_offset()));
    }
    if (may_skip(header)) {
      TRY(scan->survivors->add(header, scan->unwritten));
      read_bytes += static_cast<int64_t>(header.size());
    } else {
      const int64_t portion = std::min<int64_t>(portion_bytes, piece_bytes - read_bytes);
      TRY(read_portion(files, std::max(static_cast<size_t>(portion), header.size())));
    }
    if (std::cmp_greater_equal(scan->unwritten.size(), portion_bytes)) {
      TRY(write());
    }
  } while (!is_complete());
  return write();
}

bool CleaningWork::is_complete() const {
  return map_is_full || read_bytes >= std::min(records.length, piece_bytes) ||
         written.size() >= written_batches_max;
}

// The scan has read this batch and checked its checksum. A small batch is cheaper to read together
// with its neighbors than to skip.
bool CleaningWork::may_skip(const BatchView& header) const {
  constexpr size_t skipped_bytes_min = 4 << 10;
  return copies() && header.size() >= skipped_bytes_min && scan->survivors->is_superseded(header);
}

Result<> CleaningWork::read_portion(Files& files, size_t bytes_max) {
  const int64_t read_before = read_bytes;
  const auto bytes = TRY(read_next(files, bytes_max));
  Result<> failure;
  const auto walked = for_each_batch(bytes, [&](const BatchView& batch) {
    const Result<bool> added = add(batch);
    if (!added) {
      failure = std::unexpected(added.error());
    }
    read_bytes += added.value_or(false) ? static_cast<int64_t>(batch.size()) : 0;
    return added.value_or(false);
  });
  TRY(failure);
  TRY(walked);
  return read_bytes > read_before || map_is_full
             ? Result<>{}
             : fail(ErrorCode::CorruptMessage, "a segment ends inside of a batch");
}

// False: the batch does not count any more, nor does what follows. A wrong checksum must not become
// a right one.
Result<bool> CleaningWork::add(const BatchView& batch) {
  if (!batch.crc_matches()) {
    return fail(ErrorCode::CorruptMessage,
                fmt::format("the batch at offset {} has a wrong checksum", batch.base_offset()));
  }
  if (!copies()) {
    const auto fits = TRY(scan->key_scan.add(batch));
    map_is_full = !fits;
    return fits;
  }
  TRY(scan->survivors->add(batch, scan->unwritten));
  return true;
}

Result<> CleaningWork::write() {
  Bytes& survivors = scan->unwritten;
  if (survivors.empty()) {
    return {};
  }
  const int64_t before = written_bytes();
  TRY(for_each_batch(survivors, [&](const BatchView& batch) {
    written.push_back(BatchSummary::of({batch, written_bytes()}));
  }));
  if (write_position + written_bytes() > INT32_MAX) {
    return fail(ErrorCode::CorruptMessage, "the records that stay are too large for one segment");
  }
  TRY(writer->write_at(write_position + before, survivors));
  survivors.clear();
  return {};
}

}  // namespace kafka
