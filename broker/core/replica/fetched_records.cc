#include "broker/core/replica/fetched_records.h"

#include <fmt/format.h>

#include "protocol/record_batch.h"

namespace kafka {

namespace {

struct Whole {
  size_t bytes = 0;  // of the batches that may be taken
  int64_t first_base = no_offset;
  int64_t first_end = no_offset;
};

// A leader that was deposed may send what its successor wrote after it had truncated: such a batch
// is of a later epoch than the one we follow, and belongs to a history that we do not know.
Result<Whole> whole_batches(std::span<const uint8_t> records, int32_t last_epoch) {
  Whole whole;
  Result<> outcome;
  const auto walked = for_each_batch(records, [&](const BatchView& batch) {
    if (!batch.crc_matches()) {
      outcome = fail(ErrorCode::CorruptMessage,
                     fmt::format("the checksum of the batch at offset {} does not match",
                                 batch.base_offset()));
      return false;
    }
    if (batch.partition_leader_epoch() > last_epoch) {
      return false;
    }
    if (whole.bytes == 0) {
      whole.first_base = batch.base_offset();
      whole.first_end = batch.next_offset();
    }
    whole.bytes += batch.size();
    return true;
  });
  if (!walked) {
    return std::unexpected(walked.error());
  }
  if (!outcome) {
    return std::unexpected(outcome.error());
  }
  return whole;
}

}  // namespace

Result<> append_fetched(Log& log, std::span<const uint8_t> records, int32_t last_epoch,
                        int64_t now_ms, const Epochs* leader_epochs) {
  const auto whole = TRY(whole_batches(records, last_epoch));
  if (whole.bytes == 0) {
    return {};
  }
  // The other log's start stands inside of a batch, and that batch is our first.
  const int64_t end = log.log_end_offset();
  if (log.log_start_offset() == end && whole.first_base < end && whole.first_end > end) {
    TRY(log.truncate_fully_and_start_at(whole.first_base));
  }
  const Result<AppendInfo> appended =
      log.append_as_follower(records.first(whole.bytes), now_ms, leader_epochs);
  return appended ? Result<>{} : std::unexpected(appended.error());
}

}  // namespace kafka
