// Rows for compaction: a cleaner that sleeps, and one that is in the middle of a log.
#include "broker/core/log/log.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

constexpr int written_records = 300;
// With the throttle, a cleaning reads the keys for 3 s, and then copies for 3 s.
constexpr const char* throttle = "100000";
constexpr int64_t copying_ms = 4'000;
constexpr int64_t finished_ms = 8'000;

struct Contents {
  int records = 0;
  int tombstones = 0;
};

Contents contents_of(Log& log) {
  Contents contents;
  for (int64_t offset = 0; offset < log.log_end_offset();) {
    const Bytes bytes = log.read_bytes(offset, 1 << 20, log.log_end_offset()).value();
    for_each_record(bytes, [&](const RecordView& record) {
      ++(record.value ? contents.records : contents.tombstones);
      offset = record.offset + 1;
    }).value();
  }
  return contents;
}

// A closed segment of 300 kB with one key, and a tombstone of another key.
void write_segment(Trial& trial) {
  for (int written = 0; written < written_records; written += 30) {
    trial.append({.records = 30, .value_bytes = 1'000, .ahead_ms = -60'000});
  }
  const Bytes tombstone =
      BatchBuilder().add(trial.wall_ms() - 60'000, bytes_of("deleted"), std::nullopt).build();
  require(trial.produce(tombstone).error_code == 0, "the tombstone is accepted");
  trial.roll();
}

bool is_compacted_within(Trial& trial, int64_t ms) {
  return trial.within(ms, [&] { return trial.log().cleaned_to() == trial.log().log_end_offset(); });
}

void begin_copying(Trial& trial) {
  trial.start({.properties = {{"log.cleaner.io.max.bytes.per.second", throttle}}});
  write_segment(trial);
  trial.run_for(copying_ms);
  require(trial.log().cleaning() != nullptr, "a cleaning is under way");
}

bool compacts_what_waited(Trial& trial) {
  trial.start();
  write_segment(trial);
  require(!is_compacted_within(trial, 1'000), "the log is not compacted at first");
  trial.change();
  return is_compacted_within(trial, soon_ms) && contents_of(trial.log()).records == 1;
}

bool keeps_the_records(Trial& trial) {
  begin_copying(trial);
  trial.change();
  trial.run_for(2 * finished_ms);
  return contents_of(trial.log()).records == written_records;
}

// A cleaning writes into a tombstone's batch when a later one may remove it.
bool keeps_the_tombstone(Trial& trial) {
  begin_copying(trial);
  trial.change();
  require(is_compacted_within(trial, 2 * finished_ms), "the first cleaning ends");
  trial.run_for(1'000);
  trial.append({.value_bytes = 10'000});
  trial.roll();
  require(is_compacted_within(trial, finished_ms), "the second cleaning ends");
  return contents_of(trial.log()).tombstones == 1;
}

// As in Apache Kafka. A cleaning reads these settings when it begins.
bool restarts_the_cleaning(Trial& trial) {
  begin_copying(trial);
  trial.change();
  return !is_compacted_within(trial, finished_ms - copying_ms) &&
         is_compacted_within(trial, finished_ms);
}

}  // namespace

std::vector<Row> rows_of_cleaner() {
  using enum Level;
  const ConfigMap compact = {{"cleanup.policy", "compact"}};
  const ConfigMap never_dirty = {{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "1"}};
  return {
      {Topic, "cleanup.policy", "delete", "compact", compacts_what_waited},
      {Topic, "min.cleanable.dirty.ratio", "1", "0.5", compacts_what_waited, compact},
      {Topic, "min.compaction.lag.ms", day_ms, "0", compacts_what_waited, compact},
      {Topic, "max.compaction.lag.ms", day_ms, "30000", compacts_what_waited, never_dirty},
      {Broker, "log.cleaner.backoff.ms", day_ms, "100", compacts_what_waited, compact},
      {Broker, "log.cleaner.io.max.bytes.per.second", "1", "1e9", compacts_what_waited, compact},

      {Topic, "cleanup.policy", "compact", "delete", keeps_the_records},
      {Topic, "min.compaction.lag.ms", "0", day_ms, keeps_the_records, compact},
      {Topic, "delete.retention.ms", "1", day_ms, keeps_the_tombstone, compact},
      {Broker, "log.cleaner.dedupe.buffer.size", "", "9000000", restarts_the_cleaning, compact},
      {Broker, "log.cleaner.io.buffer.load.factor", "", "0.5", restarts_the_cleaning, compact},
      {Broker, "log.cleaner.io.buffer.size", "", "200000", restarts_the_cleaning, compact},
      {Broker, "log.cleaner.threads", "", "2", restarts_the_cleaning, compact},
  };
}

}  // namespace kafka::sim::dynamic
