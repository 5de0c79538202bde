// The Checker's rules about what a node costs, and the rare situations of the metadata quorum.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/kraft.h"
#include "broker/core/raft/snapshot.h"
#include "protocol/record_batch.h"
#include "tests/sim/checker.h"

namespace kafka::sim {

namespace {

constexpr int64_t period_us = 1'000'000;
// A deadline that stays in the past causes 1,000 in a period.
constexpr int64_t idle_wakeups_max = 400;
constexpr int64_t follow_ups_max = 200;

// What the directory of the metadata log holds.
struct MetadataSizes {
  int64_t snapshot_end = 0;   // of the newest snapshot
  int64_t covered_bytes = 0;  // of older snapshots, and of batches that are in the newest one
  int64_t new_bytes = 0;      // of batches that are only in the image
};

MetadataSizes measure_metadata(const SimFiles& files, const std::string& directory,
                               int64_t image_offset) {
  MetadataSizes sizes;
  const auto paths = files.paths_under(directory);  // sorted by offset
  int64_t newest_bytes = 0;
  for (const std::string& path : paths) {
    if (const auto id = parse_snapshot_file_name(path.substr(directory.size() + 1))) {
      sizes.snapshot_end = id->offset;
      sizes.covered_bytes += std::exchange(newest_bytes, std::ssize(files.contents(path)));
    }
  }
  for (const std::string& path : paths) {
    const Bytes bytes = path.ends_with(".log") ? files.contents(path) : Bytes();
    // A failed write may have left half a batch.
    (void)for_each_batch(bytes, [&](const BatchView& batch) {
      if (batch.last_offset() < sizes.snapshot_end) {
        sizes.covered_bytes += static_cast<int64_t>(batch.size());
      } else if (batch.last_offset() <= image_offset) {
        sizes.new_bytes += static_cast<int64_t>(batch.size());
      }
    });
  }
  return sizes;
}

}  // namespace

// Each input from a socket or the disk may cause a wake-up, such as the timeout of a request. The
// wake-ups beyond these are those of an idle node. Work that an event posts needs no wake-up of its
// own, unless it never ends: a failed connection posts one event for each call that waits for it.
void Checker::check_node(SimMachine& machine, SeenNode& seen) {
  Period& period = seen.period;
  if (world_.now_us() - period.since_us >= period_us) {
    period = {.since_us = world_.now_us(), .inputs_before = machine.loop->inputs()};
    check_metadata_size(machine, seen.snapshots);
  }
  const int64_t inputs = machine.loop->inputs() - period.inputs_before;
  const bool is_same_time = std::exchange(period.last_event_us, world_.now_us()) == world_.now_us();
  const bool has_input = std::exchange(period.last_inputs, inputs) != inputs;
  if (!is_same_time) {
    period.follow_ups = 0;
  }
  if (!is_same_time || has_input || ++period.follow_ups > follow_ups_max) {
    ++period.events;
  }
  const int64_t wakeups = period.events - inputs;
  if (wakeups > inputs + idle_wakeups_max) {
    throw Violation("an idle node does not keep waking up",
                    fmt::format("node {} woke up {} times in {} ms, and had {} inputs", machine.id,
                                wakeups, (world_.now_us() - period.since_us) / 1000, inputs));
  }
  note_quorum(machine.node->kraft().raft(), seen.quorum);
}

// A snapshot follows soon after enough records, and retention follows each snapshot.
void Checker::check_metadata_size(const SimMachine& machine, SeenSnapshots& seen) {
  constexpr int periods_overdue_max = 2;  // a pause may take up one
  const BrokerConfig& config = machine.node->config();
  const MetadataSizes sizes = measure_metadata(
      machine.files, fmt::format("{}/{}", config.metadata_log_dir, metadata_partition_directory),
      machine.node->image().offset());
  if (std::exchange(seen.newest_end, sizes.snapshot_end) != sizes.snapshot_end) {
    ++seen.changes;
    seen.periods_overdue = 0;
  }
  // The first snapshot may cover less than the node had counted: what was not committed yet.
  const bool is_overdue =
      sizes.new_bytes > 2 * config.metadata_log_max_record_bytes_between_snapshots;
  seen.periods_overdue = is_overdue ? seen.periods_overdue + 1 : 0;
  // A process may have died between a snapshot and its retention. Only whole segments are deleted.
  const bool keeps_too_much =
      seen.changes >= 2 &&
      sizes.covered_bytes > config.metadata_max_retention_bytes + config.metadata_log_segment_bytes;
  if (seen.periods_overdue > periods_overdue_max || keeps_too_much) {
    throw Violation(
        "the metadata log stays bounded",
        fmt::format("node {} has {} bytes before the end of its snapshot at offset {}, "
                    "and {} committed bytes after it",
                    machine.id, sizes.covered_bytes, sizes.snapshot_end, sizes.new_bytes));
  }
}

void Checker::note_quorum(const Raft& raft, SeenQuorum& seen) {
  const int32_t led = std::exchange(seen.leading_epoch, raft.is_leader() ? raft.epoch() : -1);
  const int64_t old_end = std::exchange(seen.end_offset, raft.end_offset());
  const LogHistory& log = raft.history();
  if (led >= 0 && raft.role() == QuorumRole::Resigned) {
    const int64_t change = log.voters().offset;
    if (change >= raft.high_watermark() && raft.high_watermark() >= 0) {
      world_.reach(Situation::ResignationDuringVoterChange);
      seen.open_change = OffsetAndEpoch{.offset = change, .epoch = log.epoch_of(change)};
    } else if (!raft.is_voter()) {
      world_.reach(Situation::RemovedLeaderResigns);
    }
    if (change >= old_end) {
      world_.reach(Situation::VoterChangeAndResignationInOneStep);
    }
  }
  if (seen.open_change && seen.open_change->offset < raft.high_watermark()) {
    const OffsetAndEpoch change = *std::exchange(seen.open_change, std::nullopt);
    if (change.offset >= raft.start_offset() && log.epoch_of(change.offset) != change.epoch) {
      world_.reach(Situation::VoterChangeReplaced);
    }
  }
  if (raft.end_offset() < old_end) {
    world_.reach(Situation::MetadataTruncated);
  }
  if (old_end >= 0 && raft.end_offset() > old_end && raft.start_offset() == raft.end_offset() &&
      led < 0) {
    world_.reach(Situation::SnapshotInstalled);
  }
}

// Of each image that is newer than all before it.
void Checker::note_versions(const MetadataImage& image) {
  const int16_t level = std::exchange(metadata_level_, image.metadata_version());
  const int16_t kraft_level = std::exchange(kraft_level_, image.kraft_version());
  if (level == 0) {
    return;
  }
  ran_without_elr_ = ran_without_elr_ || image.feature_level(elr_feature) == 0;
  if (metadata_level_ != level) {
    world_.reach(metadata_level_ > level ? Situation::MetadataVersionUpgraded
                                         : Situation::MetadataVersionDowngraded);
  }
  if (kraft_level_ > kraft_level) {
    world_.reach(Situation::KraftVersionUpgraded);
  }
}

}  // namespace kafka::sim
