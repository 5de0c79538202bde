// Stops the node cleanly after a signal. Clients get no message:
// their connections close, and they look for another broker.
//
//   ask the controller to move leaderships away, and serve meanwhile  (broker_lifecycle.h)
//   -> the other brokers have read that -> hand over the metadata quorum
//   -> flush the logs, write the checkpoints and the marker of a clean stop
//
// Every wait has a time limit: if the cluster does not answer, the node stops without its consent.
// A second signal ends all waits, but only a second later, because `timeout` and a closed terminal
// send two signals at once.
#include <csignal>
#include <cstring>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"

namespace kafka {

namespace {

constexpr int64_t same_signal_ms = 1000;
constexpr int64_t report_wait_ms = 2000;   // for the heartbeats of the other brokers
constexpr int64_t hand_over_ms = 300;      // what a successor may take to be elected
constexpr int64_t hand_over_look_ms = 10;  // between two looks whether it was

}  // namespace

int Node::run() {
  NodeParts& parts = *parts_;
  parts.loop.on_signals({SIGINT, SIGTERM, SIGHUP},
                        [&parts, last_ms = INT64_MIN](int signal) mutable {
                          if (parts.stopping && parts.now_ms < last_ms + same_signal_ms) {
                            return;
                          }
                          last_ms = parts.now_ms;
                          log_info("org.apache.kafka.common.utils.LoggingSignalHandler",
                                   "Terminating process due to signal SIG{}", sigabbrev_np(signal));
                          parts.begin_stop();
                        });
  parts.heeds_signals = true;
  parts.say_started();
  parts.loop.run();
  return shut_down();
}

int Node::shut_down() {
  parts_->shut_down();
  return parts_->exit_code;
}

void NodeParts::begin_stop() {
  if (std::exchange(stopping, true)) {
    loop.stop();
    return;
  }
  log_info(server_logger, "[KafkaRaftServer nodeId={}] Shutting down", config.node_id);
  if (config.is_broker && config.controlled_shutdown_enable) {
    lifecycle->begin_shutdown();  // then await_brokers()
  } else {
    leave_quorum(now_ms);
  }
}

// The quorum may end with this node. A broker that has not read the metadata up to `offset` by then
// would wait for this node's replicas until it is back.
void NodeParts::await_brokers(int64_t began_ms, int64_t offset) {
  if (!node->is_active_controller() || node->controller().brokers_have_read(offset) ||
      now_ms - began_ms >= report_wait_ms) {
    leave_quorum(now_ms);
    return;
  }
  timers.run_at(now_ms + hand_over_look_ms, now_ms,
                [this, began_ms, offset] { await_brokers(began_ms, offset); });
}

// A leader of the metadata quorum hands over to its best follower; the others of the quorum may
// need this node's vote until a successor is there.
void NodeParts::leave_quorum(int64_t began_ms) {
  if (!config.is_controller || metadata.kraft().is_only_voter()) {
    loop.stop();
    return;
  }
  if (began_ms == now_ms) {
    metadata.resign();
  }
  if (metadata.kraft().handed_over() || now_ms - began_ms >= hand_over_ms) {
    loop.stop();
    return;
  }
  timers.run_at(now_ms + hand_over_look_ms, now_ms, [this, began_ms] { leave_quorum(began_ms); });
}

void NodeParts::shut_down() {
  read_clock();
  turns.stop();
  server.stop();
  if (fetchers) {
    fetchers->stop();
    isr->stop();
    directories->stop();
    directory_moves->stop();
    log_cleaner->stop();
  }
  if (transaction_markers) {
    transaction_markers->stop();
  }
  metadata.stop();
  peers.stop();
  disk.drain();
  host->worker().drain();
  host->background().drain();
  if (logs_open) {
    remove_unpublished_logs();
    close_broker();
  }
  if (const Result<> closed = metadata.kraft().close(); !closed) {
    log_error(server_logger, "The metadata log was not closed cleanly: {}", closed.error().message);
    exit_code = 1;
  }
  if (recorder) {
    recorder->flush();
  }
  log_info(server_logger, "[KafkaRaftServer nodeId={}] shut down completed", config.node_id);
}

void NodeParts::close_broker() {
  log_info(broker_logger, "[BrokerServer id={}] Transition from STARTED to SHUTTING_DOWN",
           config.node_id);
  if (const Result<> closed = storage.close(node->broker_epoch()); !closed) {
    log_error(broker_logger, "The logs were not closed cleanly: {}", closed.error().message);
    exit_code = 1;
  }
}

}  // namespace kafka
