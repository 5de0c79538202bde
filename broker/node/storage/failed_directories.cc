// NodeParts: a log directory that failed or vanished (KIP-112, KIP-858).
//
//   the disk fails -> its directory is offline (storage.h) -> the controller hears of it, moves
//                                                             leaders and shrinks ISRs
//                  \-> it was the last one, or that of the metadata log -> this process ends
//
// The process also ends if no controller hears of the failure within log.dir.failure.timeout.ms.
#include <fmt/format.h>

#include "broker/base/loggers.h"
#include "broker/base/saturating.h"
#include "broker/handlers/controller_decision.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"

namespace kafka {

// At the end of an event, before anything else of it is finished.
void NodeParts::look_after_directories() {
  storage.lower_checkpoints(!is_published());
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

// Tells the controller which directories are offline or cordoned: with the next heartbeat, which
// comes at once. A node that is the whole cluster sends none.
void NodeParts::report_directories() {
  if (!alone) {
    lifecycle->report_now();
    return;
  }
  BrokerHeartbeatRequest request;
  request.broker_id = config.node_id;
  request.broker_epoch = node->broker_epoch();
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
