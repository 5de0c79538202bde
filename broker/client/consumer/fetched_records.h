// The records of one partition in a Fetch response, as the tools see them. Pure.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/types.h"
#include "broker/client/common/tool_error.h"
#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"

namespace kafka {

using FieldView = std::optional<std::string_view>;

struct ConsumedRecord {
  std::string_view topic;
  int32_t partition = 0;
  int64_t offset = 0;
  enum class TimestampType : uint8_t { None, CreateTime, LogAppendTime };
  TimestampType timestamp_type = TimestampType::None;
  int64_t timestamp = -1;
  FieldView key;
  FieldView value;
  std::vector<std::pair<std::string_view, FieldView>> headers;
  std::optional<int16_t> delivery_count = {};  // Only share groups count deliveries.
  int32_t leader_epoch = no_epoch;
};

// Converts a record without copying its bytes. The caller fills in the topic and the partition.
[[nodiscard]] ConsumedRecord consumed_record(const BatchView& batch, const RecordView& view);

struct FetchedRecords {
  TopicPartition partition;
  std::vector<ConsumedRecord> records;  // Transaction markers and aborted records are left out.
  size_t taken = 0;
  OffsetAndEpoch next;             // The position at which the next fetch starts.
  std::optional<ToolError> error;  // Set if the batch after `records` cannot be read.

  // These members own the bytes that `records` point to.
  std::shared_ptr<const Bytes> frame;
  std::deque<std::string> unpacked;
};

// Adds the records from offset `fetched.next` on to `fetched`. `data` lists aborted transactions
// only under read_committed.
void read_records(const FetchResponse::PartitionData& data, bool checks_crcs, RecordReader& reader,
                  FetchedRecords& fetched);

}  // namespace kafka
