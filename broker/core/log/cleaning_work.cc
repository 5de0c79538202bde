// The part of a cleaning that runs on other threads: it sees only its records and the Scan.
#include "broker/core/log/cleaning_work.h"

#include <fmt/format.h>

#include <algorithm>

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

Result<> CleaningWork::read(Files& files) {
  Bytes& bytes = scan->buffer;
  bytes.resize(std::max(bytes.size(), static_cast<size_t>(records.length)));
  const auto read = TRY(files.read_slice(records, bytes));
  Result<> failure;
  const auto walked = for_each_batch(std::span(bytes).first(read), [&](const BatchView& batch) {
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
  const int64_t end = read_bytes + static_cast<int64_t>(batch.size());
  TRY(scan->survivors->add(batch, ends_segment && end == segment_bytes, survivors));
  return true;
}

}  // namespace kafka
