// CoordinatorLoader: applies the records of a partition to an empty shard, after this broker became
// the leader. It takes the record batches in log order, in as many parts as the caller likes.
//
// The loader also passes transactional records and their markers to the shard. So the shard knows
// the open transactions when loading ends.
//
// A record that cannot be decoded is counted and left out, so that one bad record does not block all
// other keys. Errors: CORRUPT_MESSAGE for a batch that cannot be read.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "broker/base/time_ms.h"
#include "protocol/control_records.h"
#include "protocol/record_batch.h"

namespace kafka {

struct CoordinatorLoadCounts {
  int64_t records = 0;
  int64_t skipped = 0;  // of a kind that the shard does not know
  int64_t unreadable = 0;
};

template <class Shard>
class CoordinatorLoader {
 public:
  CoordinatorLoader(Shard& shard, TimeMs now_ms) : shard_(shard), now_ms_(now_ms) {}

  // Takes whole batches. The next call continues where this one ended.
  Result<> load(std::span<const uint8_t> batches);
  const CoordinatorLoadCounts& counts() const { return counts_; }

 private:
  Result<> load_batch(const BatchView& batch);
  void load_record(const BatchView& batch, const RecordView& record);
  void load_marker(int64_t producer_id, const RecordView& marker);

  Shard& shard_;
  const TimeMs now_ms_;
  CoordinatorLoadCounts counts_;
  RecordReader reader_;
};

template <class Shard>
Result<> CoordinatorLoader<Shard>::load(std::span<const uint8_t> batches) {
  Result<> outcome;
  const auto walked = for_each_batch(batches, [&](const BatchView& batch) {
    outcome = load_batch(batch);
    return outcome.has_value();
  });
  if (!walked) {
    return std::unexpected(walked.error());
  }
  return outcome;
}

template <class Shard>
Result<> CoordinatorLoader<Shard>::load_batch(const BatchView& batch) {
  TRY(reader_.open(batch));
  RecordView record;
  while (true) {
    const auto more = TRY(reader_.next(record));
    if (!more) {
      return {};
    }
    counts_.records += 1;
    if (batch.is_control()) {
      load_marker(batch.producer_id(), record);
    } else {
      load_record(batch, record);
    }
  }
}

template <class Shard>
void CoordinatorLoader<Shard>::load_record(const BatchView& batch, const RecordView& record) {
  const auto decoded = record.key ? Shard::decode(*record.key, record.value)
                                  : fail(ErrorCode::InvalidRecord, "a record without a key");
  if (!decoded) {
    counts_.unreadable += 1;
  } else if (!*decoded) {
    counts_.skipped += 1;
  } else if (batch.is_transactional()) {
    shard_.apply_in_transaction(**decoded, batch.producer_id(), now_ms_, {});
  } else {
    shard_.apply(**decoded, now_ms_, {});
  }
}

template <class Shard>
void CoordinatorLoader<Shard>::load_marker(int64_t producer_id, const RecordView& marker) {
  const auto type = marker.key ? decode_control_key(*marker.key)
                               : fail(ErrorCode::InvalidRecord, "a marker without a key");
  if (!type) {
    counts_.unreadable += 1;
  } else if (*type == ControlRecordType::Commit || *type == ControlRecordType::Abort) {
    shard_.transaction_ended(producer_id, *type == ControlRecordType::Commit, now_ms_);
  }
}

}  // namespace kafka
