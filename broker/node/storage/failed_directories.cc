// NodeParts: a log directory that failed or vanished (KIP-112, KIP-858).
//
//   the disk fails -> its directory is offline (storage.h) -> the controller hears of it, moves
//                                                             leaders and shrinks ISRs
//                  \-> it was the last one, or that of the metadata log -> this process ends
//
// The process also ends if no controller hears of the failure within log.dir.failure.timeout.ms.
//
// A full disk only refuses writes, as long as no other broker could take them. If one could, the
// directory goes offline as in Apache Kafka. But the last directory does not end the process: the
// broker asks to be fenced, until no write has been refused for `room_ms`.
#include <fmt/format.h>

#include <algorithm>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

// Longer than the pauses between the retries of a follower, a checkpoint and a new log.
constexpr int64_t room_ms = 10'000;

bool has_in_sync_peer(const MetadataImage& image, int32_t broker_id) {
  return std::ranges::any_of(image.topics(), [&](const auto& topic) {
    return std::ranges::any_of(topic.second.partitions, [&](const PartitionImage& partition) {
      return std::ranges::count(partition.replicas, broker_id) > 0 &&
             std::ranges::count(partition.isr, broker_id) < std::ssize(partition.isr);
    });
  });
}

}  // namespace

void NodeParts::look_after_full_directory() {
  const auto [full, refusal] = storage.take_full();
  if (full == nullptr || !config.is_broker || !serving || stopping ||
      !has_in_sync_peer(metadata.kraft().image(), config.node_id)) {
    return;
  }
  if (storage.directory_ids().size() > 1) {
    full->news.failure = refusal;
    return;
  }
  if (!lifecycle->wants_fence()) {
    log_error(log_manager_logger,
              "Log directory {} is full, so other brokers take over its partitions. Free some "
              "space: this broker then returns by itself. {}",
              full->files->path(), refusal.message);
    lifecycle->set_wants_fence(true);
    lifecycle->report_now();
  }
  timers.cancel(room_timer_);
  room_timer_ = timers.run_at(now_ms + room_ms, now_ms, [this] {
    log_info(log_manager_logger, "No write was refused for {} ms: the broker returns", room_ms);
    lifecycle->set_wants_fence(false);
    lifecycle->report_now();
  });
}

// At the end of an event, before anything else of it is finished.
void NodeParts::look_after_directories() {
  storage.lower_checkpoints(!is_published());
  look_after_full_directory();
  const auto failed = storage.take_failed_offline();
  for (const Storage::Directory* directory : failed) {
    log_error(log_manager_logger, "Stopping serving logs in dir {}: {}", directory->files->path(),
              directory->news.failure->message);
    const bool holds_metadata =
        directory->properties.directory_id == storage.metadata_directory_id();
    if (holds_metadata || storage.all_offline()) {
      halt(log_manager_logger,
           fmt::format("Shutdown broker because {} failed. Start it again when the directory is "
                       "back and its disk is healthy: the broker then recovers its logs",
                       holds_metadata ? "the directory of the metadata log" : "all log dirs have"));
    }
  }
  if (!failed.empty()) {
    replicas.for_each([this](Partition& partition) {
      if (partition.log().broken()) {
        fetchers->forget(partition.key());
      }
    });
    directory_moves->on_failed_directory();
    lifecycle->report_now();
    await_report_of_failure();
  }
}

// Until the controller knows, the partitions of the directory keep a leader that cannot serve them.
// If this process ends, the controller notices that.
void NodeParts::await_report_of_failure() {
  const size_t offline = storage.offline_directory_ids().size();
  timers.run_at(add_sat(now_ms, config.log_dir_failure_timeout_ms), now_ms, [this, offline] {
    if (!stopping && lifecycle->reported_offline_directories() < offline) {
      halt(log_manager_logger,
           fmt::format("Shutting down because no controller heard of a failed log directory within "
                       "log.dir.failure.timeout.ms={}. Start the broker again when the controllers "
                       "can be reached",
                       config.log_dir_failure_timeout_ms));
    }
  });
}

}  // namespace kafka
