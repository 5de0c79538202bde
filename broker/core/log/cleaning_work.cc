// The part of a cleaning that runs on other threads: it sees only its records and the Scan.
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

// The scan has read these batches and checked their checksums. A small batch is cheaper to read
// together with its neighbors than to skip.
Result<> CleaningWork::skip_superseded(Files& files) {
  constexpr size_t skipped_bytes_min = 4 << 10;
  while (true) {
    const auto bytes = TRY(read_next(files, batch::header_bytes));
    const auto header = BatchView::of_header(bytes);
    if (header && read_bytes > 0 && std::cmp_greater(header->size(), records.length - read_bytes)) {
      records.length = static_cast<int32_t>(read_bytes);  // that batch starts the next portion
      return {};
    }
    if (!header || header->size() < skipped_bytes_min ||
        std::cmp_greater(header->size(), records.length) ||
        !scan->survivors->is_superseded(*header)) {
      return {};
    }
    TRY(copy(*header));
    read_bytes += static_cast<int64_t>(header->size());
  }
}

Result<> CleaningWork::read(Files& files) {
  if (copies) {
    TRY(skip_superseded(files));
  }
  const auto bytes = TRY(read_next(files, static_cast<size_t>(records.length)));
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
  return read_bytes > 0 || map_is_full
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
  if (!copies) {
    const auto fits = TRY(scan->key_scan.add(batch));
    map_is_full = !fits;
    return fits;
  }
  TRY(copy(batch));
  return true;
}

Result<> CleaningWork::copy(const BatchView& batch) {
  const int64_t end = read_bytes + static_cast<int64_t>(batch.size());
  return scan->survivors->add(batch, ends_segment && end == segment_bytes, survivors);
}

}  // namespace kafka
