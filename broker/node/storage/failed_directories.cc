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
#include "broker/base/saturating.h"
#include "broker/handlers/controller_decision.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"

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
    report_directories();
  }
  timers.cancel(room_timer_);
  room_timer_ = timers.run_at(now_ms + room_ms, now_ms, [this] {
    log_info(log_manager_logger, "No write was refused for {} ms: the broker returns", room_ms);
    lifecycle->set_wants_fence(false);
    report_directories();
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
    report_directories();
    await_report_of_failure();
  }
}

// Until the controller knows, the partitions of the directory keep a leader that cannot serve them.
// If this process ends, the controller notices that.
void NodeParts::await_report_of_failure() {
  if (alone) {
    return;
  }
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

// Tells the controller which directories are offline, cordoned or full: with the next heartbeat, which
// comes at once. A node that is the whole cluster sends none.
void NodeParts::report_directories() {
  if (!alone) {
    lifecycle->report_now();
    return;
  }
  BrokerHeartbeatRequest request;
  request.broker_id = config.node_id;
  request.broker_epoch = node->broker_epoch();
  request.current_metadata_offset = metadata.kraft().image().offset();
  request.want_fence = lifecycle->wants_fence();
  request.offline_log_dirs = storage.offline_directory_ids();
  request.cordoned_log_dirs = storage.cordoned_directory_ids();
  auto decision = node->controller().decide_heartbeat(request);
  if (!decision) {
    log_error(log_manager_logger, "The controller refuses the state of the log directories: {}",
              decision.error().message);
    return;
  }
  commit_batches(*node, std::move(decision->batches), [](const Result<>& committed) {
    if (!committed) {
      log_error(log_manager_logger, "The state of the log directories could not be recorded: {}",
                committed.error().message);
    }
  });
}

}  // namespace kafka
