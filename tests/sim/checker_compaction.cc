// The Checker's rules about compacted logs: a reader learns from them what the whole log would tell.
//
// Compaction removes a record once there is a later one of the same key, a tombstone after a while, and
// what was written in an aborted transaction. What it leaves has its offset, key and value.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/log/transaction_index.h"
#include "broker/core/replica/replica_table.h"
#include "protocol/record_batch.h"
#include "tests/sim/aborted_filter.h"
#include "tests/sim/checker.h"

namespace kafka::sim {

namespace {

constexpr int32_t compacted_bytes_max = 1 << 20;

// The batches that begin in [from, to). After a restart the high watermark may be older than the last
// compaction, and so be at an offset where nothing was left.
Result<Bytes> read_range(Log& log, int64_t from, int64_t to, bool may_end_early = false) {
  Bytes batches;
  for (int64_t at = from; at < to;) {
    const auto bytes = TRY(log.read_bytes(at, compacted_bytes_max, log.log_end_offset()));
    if (bytes.empty() && may_end_early) {
      break;
    }
    if (bytes.empty()) {
      return fail(ErrorCode::OffsetOutOfRange, fmt::format("nothing at {}", at));
    }
    TRY(for_each_batch(bytes, [&](const BatchView& batch) {
      if (batch.base_offset() < to) {
        batches.insert(batches.end(), batch.bytes().begin(), batch.bytes().end());
      }
      at = batch.next_offset();
    }));
  }
  return batches;
}

// The batches below `end` that a consumer with isolation.level=read_committed delivers.
Result<Bytes> read_as_committed_reader(Log& log, int64_t end) {
  const auto all = TRY(read_range(log, 0, end));
  auto transactions = TRY(log.aborted_transactions(0, end));
  AbortedFilter aborted(std::move(transactions));
  Bytes delivered;
  TRY(for_each_batch(all, [&](const BatchView& batch) {
    if (!aborted.drops(batch)) {
      delivered.insert(delivered.end(), batch.bytes().begin(), batch.bytes().end());
    }
  }));
  return delivered;
}

}  // namespace

bool Checker::may_be_compacted(const Partition& partition) {
  return partition.log().config().compact || partition.topic().name == compacted_topic;
}

void Checker::compare_compacted(SimMachine& machine, Partition& partition, const Truth& truth,
                                int64_t from, int64_t to) const {
  // A follower that has lost its tail may end with offsets that compaction has emptied. In a leader's
  // log, a batch must follow them, or no reader would reach the high watermark.
  const auto batches = read_range(partition.log(), from, to, !partition.is_leader());
  if (!batches) {
    broken("what is committed can be read", machine, partition, batches.error().message);
  }
  if (const std::string wrong = truth.keyed.find_changed(*batches); !wrong.empty()) {
    broken("what is committed never changes", machine, partition, wrong);
  }
  if (const std::string wrong = truth.keyed.find_missing(*batches, from, to); !wrong.empty()) {
    broken("a compacted log has the last record of each key", machine, partition, wrong);
  }
}

// The values are read whenever they could have changed without an append: after a start, a cleaning,
// a truncation or a move.
void Checker::check_compacted(SimMachine& machine, Partition& partition, SeenLog& seen) {
  Log& log = partition.log();
  const int64_t still_us = partition.future() == nullptr ? world_.now_us() : seen.still_us;
  const SeenLog before = std::exchange(seen, {.log = &log,
                                              .end = log.log_end_offset(),
                                              .bytes = log.size_bytes(),
                                              .truncations = log.truncations(),
                                              .compacts = log.config().compact,
                                              .is_cleaned = log.cleaning() != nullptr,
                                              .still_us = still_us});
  if (seen.end == 0 || log.broken()) {  // A failed truncation may have removed bytes uncounted.
    return;
  }
  Truth& truth = truths_[partition.key()];
  const bool is_same_log = before.log == seen.log && before.truncations == seen.truncations;
  if (before.log != nullptr && before.end < std::min(seen.end, truth.end)) {
    const auto batches = read_range(log, 0, seen.end);
    if (batches && truth.keyed.note_missed(*batches, before.end, seen.end)) {
      world_.reach(Situation::FollowerMissesTombstoneOrMarker);
    }
  }
  if (before.compacts && before.is_cleaned && !seen.compacts) {
    world_.reach(Situation::CompactionEndsDuringCleaning);
  }
  if (before.still_us > 0 && still_us - before.still_us > 5'000'000 && before.log != seen.log) {
    world_.reach(Situation::CompactedReplicaMoved);
  }
  if (is_same_log && seen.bytes >= before.bytes) {
    return;
  }
  if (is_same_log && !before.compacts && !seen.compacts) {
    broken("compaction ends when it is turned off", machine, partition,
           fmt::format("{} bytes became {}", before.bytes, seen.bytes));
  }
  if (is_same_log && machine.properties.contains("log.cleaner.enable")) {
    broken("a compacted log loses nothing while the cleaner is off", machine, partition,
           fmt::format("{} bytes became {}", before.bytes, seen.bytes));
  }
  check_values(machine, partition, truth);
}

void Checker::check_values(SimMachine& machine, Partition& partition, const Truth& truth) const {
  const int64_t end = std::min(partition.last_stable_offset().value_or(0), truth.end);
  const auto batches = read_as_committed_reader(partition.log(), end);
  if (!batches || partition.log().refetch_from()) {
    return;  // its disk fails, or it knows that it lacks records
  }
  std::string wrong = truth.keyed.find_changed(*batches);
  if (wrong.empty()) {
    wrong = truth.keyed.find_wrong_value(*batches, end);
  }
  if (!wrong.empty()) {
    broken("a committed read gives each key's true value", machine, partition, wrong);
  }
}

}  // namespace kafka::sim
