// Rows for what a log accepts, and for its segments, flushes and retention.
#include <fmt/format.h>

#include "broker/core/log/log.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

// Of a segment's file; nullopt: there is none.
std::optional<int64_t> file_bytes(Trial& trial, int64_t base_offset, std::string_view suffix) {
  const std::string path = fmt::format("{}/{:020}{}", trial.log().directory(), base_offset, suffix);
  const auto status = trial.node().files().status(path).value();
  return status ? std::optional(status->size) : std::nullopt;
}

// --- a producer whose connection is open

bool refuses_the_same_batch(Trial& trial) {
  trial.start();
  const bool is_compressed = trial.row().name == "max.decompressed.message.bytes";
  BatchBuilder builder({.codec = is_compressed ? Codec::Gzip : Codec::None});
  const Bytes value(1'000);
  builder.add(trial.wall_ms() - 10'000, std::nullopt, value);
  builder.add(trial.wall_ms() + 10'000, std::nullopt, value);
  const Bytes batch = builder.build();
  require(trial.produce(batch).error_code == 0, "the batch is accepted at first");
  trial.change();
  return trial.produce(batch).error_code != 0;
}

bool stamps_the_next_batch(Trial& trial) {
  trial.start();
  trial.append({});
  trial.change();
  return trial.produce(trial.batch_of({})).log_append_time_ms > 0;
}

bool stores_the_same_batch_in_fewer_bytes(Trial& trial) {
  trial.start();
  std::string text;
  for (int i = 0; i < 3'000; ++i) {
    text += std::to_string(i * i % 1'009);
  }
  const Bytes batch = BatchBuilder().add(trial.wall_ms(), std::nullopt, bytes_of(text)).build();
  require(trial.produce(batch).error_code == 0, "the batch is accepted");
  const int64_t first_bytes = trial.log().size_bytes();
  trial.change();
  require(trial.produce(batch).error_code == 0, "the batch is accepted again");
  return trial.log().size_bytes() - first_bytes < first_bytes;
}

bool appends_without_asking_the_coordinator(Trial& trial) {
  trial.start();
  require(trial.script().find_coordinator("unknown", 1).has_value(), "there is a coordinator");
  trial.run_for(soon_ms);
  require(trial.produce_in_unknown_transaction() != ErrorCode::None, "it is verified at first");
  trial.change();
  return trial.produce_in_unknown_transaction() == ErrorCode::None;
}

// --- the active segment

bool rolls_the_active_segment(Trial& trial) {
  trial.start();
  for (int i = 0; i < 4; ++i) {
    trial.append({.value_bytes = 250'000});
  }
  trial.change();
  trial.append({.value_bytes = 250'000, .ahead_ms = 990'000});
  return trial.log().segment_count() > 1;
}

bool indexes_the_active_segment(Trial& trial) {
  trial.start();
  trial.append({});
  trial.change();
  trial.append({});
  trial.append({});
  trial.roll();
  return file_bytes(trial, 0, ".index").value_or(0) > 0;
}

bool flushes_earlier_records(Trial& trial) {
  trial.start({.properties = {{"log.flush.scheduler.interval.ms", "100"}}});
  trial.append({});
  trial.run_for(soon_ms);  // flush.ms counts from this first flush
  trial.append({});
  trial.change();
  trial.append({});
  return trial.within(soon_ms, [&] { return trial.log().recovery_point() == 3; });
}

// --- periodic checks

bool removes_an_old_segment(Trial& trial) {
  trial.start();
  trial.append({.ahead_ms = -60'000});
  trial.roll();
  trial.append({});
  trial.run_for(soon_ms);
  trial.change();
  return trial.within(soon_ms, [&] { return trial.log().log_start_offset() == 1; });
}

// The timer of deletions is set for the first segment, a day from now.
bool deletes_the_next_segment_sooner(Trial& trial) {
  trial.start();
  const auto expire = [&](int64_t offset) {
    trial.append({.ahead_ms = -60'000});
    require(trial.within(soon_ms, [&] { return trial.log().log_start_offset() > offset; }) &&
                file_bytes(trial, offset, ".log.deleted"),
            "a removed segment waits for its deletion");
  };
  expire(0);
  trial.change();
  expire(1);
  return trial.within(2'000, [&] { return !file_bytes(trial, 1, ".log.deleted"); });
}

bool forgets_an_idle_producer(Trial& trial) {
  trial.start({.properties = {{"producer.id.expiration.check.interval.ms", "100"}}});
  trial.append({.fields = {.producer_id = 7, .producer_epoch = 0, .base_sequence = 0}});
  trial.run_for(2'000);
  trial.change();
  return trial.within(soon_ms, [&] { return trial.log().producers().value().empty(); });
}

}  // namespace

std::vector<Row> rows_of_logs() {
  using enum Level;
  const auto codec = [](const char* name) { return ConfigMap{{"compression.type", name}}; };
  const ConfigMap short_retention = {{"retention.ms", "30000"}};
  return {
      {Topic, "cleanup.policy", "delete", "compact", refuses_the_same_batch},  // it has no keys
      {Topic, "max.message.bytes", "10000", "1000", refuses_the_same_batch},
      {Topic, "max.decompressed.message.bytes", "10000", "1000", refuses_the_same_batch},
      {Topic, "message.timestamp.after.max.ms", day_ms, "1000", refuses_the_same_batch},
      {Topic, "message.timestamp.before.max.ms", day_ms, "1000", refuses_the_same_batch},
      {Topic, "message.timestamp.type", "CreateTime", "LogAppendTime", stamps_the_next_batch},
      {Topic, "compression.type", "producer", "gzip", stores_the_same_batch_in_fewer_bytes},
      {Topic, "compression.gzip.level", "1", "9", stores_the_same_batch_in_fewer_bytes,
       codec("gzip")},
      {Topic, "compression.lz4.level", "1", "17", stores_the_same_batch_in_fewer_bytes,
       codec("lz4")},
      {Topic, "compression.zstd.level", "-100", "9", stores_the_same_batch_in_fewer_bytes,
       codec("zstd")},
      {Broker, "transaction.partition.verification.enable", "true", "false",
       appends_without_asking_the_coordinator},

      {Topic, "segment.bytes", "9000000", "1048576", rolls_the_active_segment},
      {Topic, "internal.segment.bytes", "9000000", "500000", rolls_the_active_segment},
      {Topic, "segment.index.bytes", "9000", "24", rolls_the_active_segment},
      {Topic, "segment.ms", day_ms, "60000", rolls_the_active_segment},
      {Topic,
       "segment.jitter.ms",
       "0",
       "1000000",
       rolls_the_active_segment,
       {{"segment.ms", "1000000"}}},
      {Topic,
       "max.compaction.lag.ms",
       day_ms,
       "60000",
       rolls_the_active_segment,
       {{"cleanup.policy", "compact"}}},
      {Topic, "index.interval.bytes", "4096", "1", indexes_the_active_segment},
      {Topic, "flush.messages", "100", "2", flushes_earlier_records, {{"flush.ms", day_ms}}},
      {Topic, "flush.ms", day_ms, "1", flushes_earlier_records},

      {Topic, "retention.ms", day_ms, "30000", removes_an_old_segment},
      {Topic, "retention.bytes", "9000", "1", removes_an_old_segment},
      {Topic, "cleanup.policy", "compact", "delete", removes_an_old_segment, short_retention},
      {Topic, "file.delete.delay.ms", day_ms, "1000", deletes_the_next_segment_sooner,
       short_retention},
      {Broker, "producer.id.expiration.ms", day_ms, "1000", forgets_an_idle_producer},
  };
}

}  // namespace kafka::sim::dynamic
