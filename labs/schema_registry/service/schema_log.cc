#include "labs/schema_registry/service/schema_log.h"

#include <algorithm>
#include <chrono>

#include "broker/client/admin/offsets.h"
#include "broker/client/admin/topic_admin.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/03_metadata.h"
#include "protocol/record_batch.h"

namespace kraftlab::schemas {
namespace {

using kafka::ErrorCode;
using kafka::ToolResult;

// This id is far above those that a cluster assigns.
constexpr int64_t shared_producer_id = 0x5343'4845'4D41'5321;
constexpr int32_t log_fetch_bytes = 1 << 20;
constexpr size_t plain_batch_bytes_max = 512 << 10;
// After a longer pause, tombstones may have been removed, so a gap restarts the reading. The limit
// is far below the usual delete.retention.ms.
constexpr std::chrono::minutes reading_pause_max{1};

std::unexpected<kafka::ToolError> broker_error(ErrorCode code,
                                               const std::optional<std::string>& message = {}) {
  return std::unexpected(kafka::server_error(std::to_underlying(code), message));
}

}  // namespace

SchemaLog::SchemaLog(Plan plan, Reader reader)
    : plan_(std::move(plan)), reader_(std::move(reader)), client_(plan_.network, 0) {
  client_.leave_retries_to_caller();
}

ToolResult<> SchemaLog::catch_up() {
  if (leader_ < 0) {
    TRY(find_leader());
  }
  for (;;) {
    if (has_missed_records_) {
      TRY(rewind());
    }
    const auto is_at_end = fetch();
    if (!is_at_end) {
      leader_ = -1;
      return std::unexpected(is_at_end.error());
    }
    if (*is_at_end && !has_missed_records_) {
      return {};
    }
  }
}

ToolResult<> SchemaLog::find_leader() {
  client_.forget_nodes();
  kafka::MetadataRequest request{.allow_auto_topic_creation = false};
  request.topics->push_back({.name = plan_.topic});
  const auto metadata = TRY(client_.ask<kafka::MetadataResponse>(kafka::any_node, request));
  if (metadata.topics.empty()) {
    return broker_error(ErrorCode::LeaderNotAvailable);
  }
  const auto& topic = metadata.topics.front();
  if (ErrorCode{topic.error_code} == ErrorCode::UnknownTopicOrPartition && plan_.replicas > 0) {
    TRY(create());
  }
  if (topic.error_code != 0 || topic.partitions.empty() || topic.partitions.front().leader_id < 0) {
    return broker_error(topic.error_code != 0 ? ErrorCode{topic.error_code}
                                              : ErrorCode::LeaderNotAvailable);
  }
  if (topic.partitions.size() > 1) {
    return kafka::tool_failure(
        kafka::config_exception,
        fmt::format("it has {} partitions, and a registry needs exactly one. Delete it, or "
                    "name another in kafkastore.topic",
                    topic.partitions.size()));
  }
  if (position_ < 0 || topic.topic_id != topic_id_) {
    TRY(plan_.replicas > 0 ? check_policy() : ToolResult<>());
    TRY(rewind());
  }
  topic_id_ = topic.topic_id;
  leader_ = topic.partitions.front().leader_id;
  return {};
}

ToolResult<> SchemaLog::create() {
  const auto brokers = TRY(client_.nodes());
  kafka::CreateTopicsRequest request{.timeout_ms = client_.request_timeout_ms()};
  auto& topic = request.topics.emplace_back();
  topic.name = plan_.topic;
  topic.num_partitions = 1;
  topic.replication_factor =
      static_cast<int16_t>(std::min<int64_t>(plan_.replicas, std::ssize(brokers)));
  topic.configs.push_back({"cleanup.policy", "compact"});
  const auto created =
      TRY(client_.ask<kafka::CreateTopicsResponse>(kafka::controller_node, request));
  for (const auto& result : created.topics) {
    if (result.error_code != 0 && ErrorCode{result.error_code} != ErrorCode::TopicAlreadyExists) {
      return broker_error(ErrorCode{result.error_code}, result.error_message);
    }
  }
  return {};
}

ToolResult<> SchemaLog::check_policy() {
  auto configs = TRY(kafka::describe_topic_configs(client_, {plan_.topic}));
  for (const auto& entry : configs[plan_.topic]) {
    if (entry.name == "cleanup.policy" && entry.value != "compact") {
      return kafka::tool_failure(
          kafka::config_exception,
          fmt::format(
              "its cleanup.policy is {}, so retention would delete schemas. Run: kafka-configs.sh "
              "--bootstrap-server {} --topic {} --alter --add-config cleanup.policy=compact",
              entry.value.value_or(""), to_string(plan_.network.bootstrap.front()), plan_.topic));
    }
  }
  return {};
}

ToolResult<> SchemaLog::rewind() {
  const kafka::TopicPartition partition{plan_.topic, 0};
  auto starts = TRY(kafka::list_offsets(client_, {partition}, kafka::earliest_offset));
  if (const kafka::FoundOffset& start = starts[partition]; start.offset < 0) {
    return broker_error(start.error != ErrorCode::None ? start.error
                                                       : ErrorCode::LeaderNotAvailable);
  }
  reader_.start_over();
  position_ = starts[partition].offset;
  initial_end_.reset();
  has_missed_records_ = false;
  next_sequence_ = 0;
  appended_.clear();
  return {};
}

ToolResult<bool> SchemaLog::fetch() {
  kafka::FetchRequest request{.max_bytes = log_fetch_bytes};
  request.topics.push_back({plan_.topic,
                            topic_id_,
                            {{.fetch_offset = position_, .partition_max_bytes = log_fetch_bytes}}});
  const auto response = TRY(client_.ask<kafka::FetchResponse>(leader_, request));
  if (response.responses.empty() || response.responses.front().partitions.empty()) {
    return broker_error(response.error_code != 0 ? ErrorCode{response.error_code}
                                                 : ErrorCode::RequestTimedOut);
  }
  const auto& data = response.responses.front().partitions.front();
  if (ErrorCode{data.error_code} == ErrorCode::OffsetOutOfRange) {
    position_ = -1;
    return broker_error(ErrorCode::OffsetNotAvailable);
  }
  if (data.error_code != 0) {
    return broker_error(ErrorCode{data.error_code});
  }
  const auto now = std::chrono::steady_clock::now();
  const bool has_paused = now - std::exchange(fetched_at_, now) > reading_pause_max;
  if (!initial_end_ || has_paused) {
    initial_end_ = initial_end_ ? position_ : data.high_watermark;
  }
  const int64_t before = position_;
  if (const auto whole = read(data.records.bytes); !whole) {
    return broker_error(whole.error().code, whole.error().message);
  }
  // A new leader or a quota can cause a fetch without progress.
  if (position_ == before && position_ != data.high_watermark) {
    return broker_error(ErrorCode::OffsetNotAvailable);
  }
  return position_ >= data.high_watermark;
}

void SchemaLog::advance_to(int64_t offset) {
  has_missed_records_ |= offset > position_ && offset > initial_end_;
  position_ = std::max(position_, offset);
}

kafka::Result<> SchemaLog::read(std::span<const uint8_t> batches) {
  const auto take = [&](const kafka::RecordView& view) {
    if (view.offset < position_) {
      return;
    }
    const LogRecord record{
        std::string(kafka::text_of(view.key.value_or(kafka::BytesView()))),
        view.value ? std::optional(std::string(kafka::text_of(*view.value))) : std::nullopt};
    if (confirmed_ < appended_.size() &&
        view.offset == appended_at_ + static_cast<int64_t>(confirmed_) &&
        record == appended_[confirmed_]) {
      ++confirmed_;
    }
    advance_to(view.offset);
    reader_.take(view.offset, record);
    position_ = view.offset + 1;
  };
  kafka::Result<> done;
  TRY(kafka::for_each_batch(batches, [&](const kafka::BatchView& batch) {
    done = batch.crc_matches()
               ? kafka::for_each_record(batch.bytes(), take)
               : kafka::fail(ErrorCode::CorruptMessage, "a batch has a wrong checksum");
    if (done && batch.producer_id() == shared_producer_id) {
      next_sequence_ = batch.last_sequence() == INT32_MAX ? 0 : batch.last_sequence() + 1;
    }
    advance_to(done ? batch.next_offset() : position_);
    return done.has_value();
  }));
  return done;
}

ToolResult<> SchemaLog::append(LogRecords records) {
  const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  kafka::BatchBuilder batch(
      {.producer_id = shared_producer_id, .producer_epoch = 0, .base_sequence = next_sequence_});
  for (const auto& [key, value] : records) {
    batch.add(now.time_since_epoch().count(), kafka::bytes_of(key),
              value ? std::optional(kafka::bytes_of(*value)) : std::nullopt);
  }
  batch.fields().codec =
      batch.size() > plain_batch_bytes_max ? kafka::Codec::Gzip : kafka::Codec::None;
  appended_ = std::move(records);
  appended_at_ = position_;
  confirmed_ = 0;
  auto sent = produce(batch.build());
  leader_ = sent ? leader_ : -1;
  return sent;
}

ToolResult<> SchemaLog::produce(kafka::Bytes batch) {
  kafka::ProduceRequest request{.acks = -1, .timeout_ms = client_.request_timeout_ms()};
  auto& topic = request.topic_data.emplace_back();
  topic.name = plan_.topic;
  topic.topic_id = topic_id_;
  topic.partition_data.emplace_back().records = kafka::Records::of(std::move(batch));
  const auto response = TRY(client_.ask<kafka::ProduceResponse>(leader_, request));
  for (const auto& of_topic : response.responses) {
    for (const auto& written : of_topic.partition_responses) {
      if (written.error_code != 0) {
        return broker_error(ErrorCode{written.error_code}, written.error_message);
      }
    }
  }
  return {};
}

}  // namespace kraftlab::schemas
