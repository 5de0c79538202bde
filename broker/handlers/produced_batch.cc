#include "broker/handlers/produced_batch.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <utility>
#include <vector>

namespace kafka {

namespace {

constexpr int16_t zstd_since = 7;

int level_of(const TopicConfig& config, Codec codec) {
  switch (codec) {
    case Codec::Gzip:
      return config.compression_gzip_level;
    case Codec::Lz4:
      return config.compression_lz4_level;
    case Codec::Zstd:
      return config.compression_zstd_level;
    default:
      return 0;
  }
}

// The codec that the topic wants batches to have; the producer's own for `producer`.
Codec wanted_codec(const TopicConfig& config, Codec given) {
  if (config.compression_type == "producer") {
    return given;
  }
  return codec_named(config.compression_type).value_or(Codec::None);
}

}  // namespace

BatchRules batch_rules(const TopicConfig& config, int16_t produce_version, int64_t wall_ms) {
  BatchRules rules;
  rules.zstd_allowed = produce_version >= zstd_since;
  rules.log_append_time = config.message_timestamp_type == "LogAppendTime";
  rules.keys_required = config.compact;
  rules.max_message_bytes = config.max_message_bytes;
  rules.max_decompressed_message_bytes = config.max_decompressed_message_bytes;
  rules.timestamp_before_max_ms = config.message_timestamp_before_max_ms;
  rules.timestamp_after_max_ms = config.message_timestamp_after_max_ms;
  rules.now_ms = wall_ms;
  return rules;
}

Codec codec_of(std::span<const uint8_t> records) {
  if (records.size() < batch::header_bytes) {
    return Codec::None;
  }
  return codec_with_id(records[batch::attributes + 1] & batch::codec_bits).value_or(Codec::None);
}

bool takes_long(std::span<const uint8_t> records, const TopicConfig& config) {
  if (records.size() < batch::header_bytes) {
    return false;  // refused at once
  }
  const Codec codec = codec_of(records);
  return wanted_codec(config, codec) != codec ||
         (codec != Codec::None && records.size() > packed_here_max);
}

void add_record_errors(const Error& error, const BatchValidator& validator,
                       const TopicPartition& partition,
                       ProduceResponse::PartitionProduceResponse& answer) {
  constexpr size_t quoted_max = 3;
  const bool lack_keys = error.code == ErrorCode::InvalidRecord;
  if (validator.record_errors().empty() ||
      (!lack_keys && error.code != ErrorCode::InvalidTimestamp)) {
    return;
  }
  std::vector<std::string> quoted;
  for (const RecordError& record : validator.record_errors()) {
    const bool lacks_key = record.code == ErrorCode::InvalidRecord;
    const std::string place = lacks_key ? " in topic partition " + to_string(partition) : "";
    answer.record_errors.push_back({record.index, record.message + place});
    if (quoted.size() < quoted_max) {
      quoted.push_back(fmt::format("RecordError(batchIndex={}, message='{}{}')", record.index,
                                   record.message, place));
    }
  }
  answer.error_message =
      lack_keys ? fmt::format("{}, and only showing the first three errors at most: [{}]",
                              error.message, fmt::join(quoted, ", "))
                : error.message;
}

Result<PreparedBatch> prepare_batch(BatchValidator& validator, std::span<uint8_t> records,
                                    const TopicConfig& config, const BatchRules& rules) {
  const auto valid = TRY(validator.validate(records, rules));
  PreparedBatch prepared{records.first(valid.batch.size()),
                         {}};  // a cut batch behind it is ignored
  const Codec codec = wanted_codec(config, valid.codec);
  const bool in_wanted_form = codec == valid.codec &&
                              valid.batch.max_timestamp() == valid.max_timestamp &&
                              !valid.batch.has_log_append_time();
  if (codec != valid.codec) {
    auto packed = TRY(recompress(valid.batch, codec, level_of(config, codec)));
    if (packed.size() > static_cast<size_t>(config.max_message_bytes)) {
      return fail(ErrorCode::MessageTooLarge,
                  fmt::format("the batch has {} bytes as {}, max.message.bytes is {}",
                              packed.size(), config.compression_type, config.max_message_bytes));
    }
    prepared.packed = std::move(packed);
  }
  if (!rules.log_append_time && !in_wanted_form) {
    set_max_timestamp(prepared.bytes(), valid.max_timestamp, false);
  }
  return prepared;
}

}  // namespace kafka
