#include "broker/client/consumer/fetched_records.h"

#include <fmt/format.h>

#include <map>
#include <set>

namespace kafka {

namespace {

// Decompression of one partition's response stops at this size. Later batches are fetched again.
constexpr size_t unpacked_bytes_enough = 16U << 20;

FieldView field_view_of(const std::optional<BytesView>& bytes) {
  return bytes ? FieldView(text_of(*bytes)) : std::nullopt;
}

// A producer's batches are aborted from the transaction's first offset to its next marker.
class AbortedBatches {
 public:
  explicit AbortedBatches(const FetchResponse::PartitionData& data) {
    if (data.aborted_transactions) {
      for (const auto& aborted : *data.aborted_transactions) {
        upcoming_.emplace(aborted.first_offset, aborted.producer_id);
      }
    }
  }

  // Whether the batch is a marker or aborted. Call this for every batch, in order.
  bool hides(const BatchView& batch) {
    while (!upcoming_.empty() && upcoming_.begin()->first <= batch.last_offset()) {
      producers_.insert(upcoming_.begin()->second);
      upcoming_.erase(upcoming_.begin());
    }
    if (batch.is_control()) {
      producers_.erase(batch.producer_id());
      return true;
    }
    return batch.is_transactional() && producers_.contains(batch.producer_id());
  }

 private:
  std::multimap<int64_t, int64_t> upcoming_;
  std::set<int64_t> producers_;
};

// Copies a record's fields out of the reader's buffer into `storage`, and returns their size.
size_t keep_fields(ConsumedRecord& record, std::deque<std::string>& storage) {
  size_t bytes = 0;
  const auto keep = [&](FieldView field) -> FieldView {
    bytes += field ? field->size() + sizeof(std::string) : 0;
    return field ? FieldView(storage.emplace_back(*field)) : std::nullopt;
  };
  record.key = keep(record.key);
  record.value = keep(record.value);
  for (auto& [name, value] : record.headers) {
    name = keep(name).value_or("");
    value = keep(value);
  }
  return bytes;
}

Result<size_t> read_batch(const BatchView& batch, RecordReader& reader, FetchedRecords& fetched) {
  TRY(reader.open(batch));
  size_t copied = 0;
  for (RecordView view;;) {
    const bool has_record = TRY(reader.next(view));
    if (!has_record) {
      return copied;
    }
    if (view.offset < fetched.next.offset) {
      continue;
    }
    ConsumedRecord& record = fetched.records.emplace_back(consumed_record(batch, view));
    record.topic = fetched.partition.topic;
    record.partition = fetched.partition.partition;
    copied += batch.is_compressed() ? keep_fields(record, fetched.unpacked) : 0;
    fetched.next = {view.offset + 1, batch.partition_leader_epoch()};
  }
}

}  // namespace

ConsumedRecord consumed_record(const BatchView& batch, const RecordView& view) {
  ConsumedRecord record;
  record.offset = view.offset;
  record.leader_epoch = batch.partition_leader_epoch();
  record.timestamp = view.timestamp;
  record.timestamp_type = batch.has_log_append_time() ? ConsumedRecord::TimestampType::LogAppendTime
                                                      : ConsumedRecord::TimestampType::CreateTime;
  record.key = field_view_of(view.key);
  record.value = field_view_of(view.value);
  for (const RecordHeader& header : view.headers.to_vector()) {
    record.headers.emplace_back(header.key, field_view_of(header.value));
  }
  return record;
}

void read_records(const FetchResponse::PartitionData& data, bool checks_crcs, RecordReader& reader,
                  FetchedRecords& fetched) {
  AbortedBatches aborted(data);
  size_t unpacked_bytes = 0;
  Result<size_t> read = 0;
  const auto walked = for_each_batch(data.records.bytes, [&](const BatchView& batch) {
    if (checks_crcs && !batch.crc_matches()) {
      read = fail(ErrorCode::CorruptMessage, "Record is corrupt (its checksum does not match)");
    } else {
      read = aborted.hides(batch) ? 0 : read_batch(batch, reader, fetched);
    }
    // Skip to the batch's end, because compaction may have removed its last records.
    if (read && batch.next_offset() > fetched.next.offset) {
      fetched.next = {batch.next_offset(), batch.partition_leader_epoch()};
    }
    unpacked_bytes += read.value_or(0);
    return read && unpacked_bytes < unpacked_bytes_enough;
  });
  if (!walked || !read) {
    fetched.error = {std::string(kafka_exception),
                     fmt::format("Record batch for partition {} at offset {} is invalid, cause: {}",
                                 to_string(fetched.partition), fetched.next.offset,
                                 (walked ? read : walked).error().message),
                     {}};
  }
}

}  // namespace kafka
