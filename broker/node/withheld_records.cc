#include "broker/node/withheld_records.h"

#include <fstream>

#include "broker/evidence/fetch_limit.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

Result<Bytes> batch_below(const BatchView& batch, int64_t limit) {
  BatchBuilder shorter({.base_offset = batch.base_offset(),
                        .partition_leader_epoch = batch.partition_leader_epoch(),
                        .codec = batch.codec().value_or(Codec::None),
                        .log_append_time = batch.has_log_append_time(),
                        .transactional = batch.is_transactional(),
                        .producer_id = batch.producer_id(),
                        .producer_epoch = batch.producer_epoch(),
                        .base_sequence = batch.base_sequence()});
  TRY(for_each_record(batch.bytes(), [&](const RecordView& record) {
    if (record.offset < limit) {
      shorter.add_at(record.offset, record.timestamp, record.key, record.value,
                     record.headers.to_vector());
    }
  }));
  return shorter.empty() ? Bytes() : shorter.build();
}

}  // namespace

std::optional<int64_t> fetch_limit(const std::string& faults_path, std::string_view topic) {
  std::ifstream file(fetch_limit_path(faults_path));
  std::string limited;
  int64_t offset = 0;
  return file >> limited >> offset && limited == topic ? std::optional(offset) : std::nullopt;
}

Result<Bytes> records_below(std::span<const uint8_t> batches, int64_t limit) {
  Bytes kept;
  std::optional<BatchView> spanning;
  TRY(for_each_batch(batches, [&](const BatchView& batch) {
    if (batch.last_offset() < limit) {
      kept.insert(kept.end(), batch.bytes().begin(), batch.bytes().end());
    } else if (batch.base_offset() < limit) {
      spanning = batch;
    }
  }));
  if (spanning) {
    const Bytes beginning = TRY(batch_below(*spanning, limit));
    kept.insert(kept.end(), beginning.begin(), beginning.end());
  }
  return kept;
}

}  // namespace kafka
