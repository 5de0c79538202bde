#include "broker/node/metadata/broker_lifecycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/config/broker_config.h"
#include "broker/core/controller/features.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/rpc/to_controller.h"
#include "broker/node/storage/storage.h"

namespace kafka {

namespace {

constexpr std::string_view channel = "lifecycle";
constexpr int64_t registration_retry_ms = 100;
constexpr int64_t shutdown_heartbeat_ms = 20;  // the longest pause in a controlled shutdown
constexpr int64_t quorum_probe_interval_ms = 500;
constexpr int64_t quorum_probe_timeout_ms = 2000;  // TCP repeats a lost SYN after a second

std::string said_by(ErrorCode code) {
  return fmt::format("{} ({})", name(code), describe(code));
}

}  // namespace

// --- registration

void BrokerLifecycle::start(const BrokerRegistrationRequest& registration, Callbacks callbacks) {
  registration_ = registration;
  callbacks_ = std::move(callbacks);
  state_ = State::Registering;
  give_up_ms_ = now_ms_ + node_.config().initial_broker_registration_timeout_ms;
  last_answer_ms_ = now_ms_;
  register_broker();
}

void BrokerLifecycle::register_broker() {
  node_.to_controller<BrokerRegistrationRequest, BrokerRegistrationResponse>(
      registration_, [this](Result<BrokerRegistrationResponse> answer) { on_registered(answer); },
      std::min(give_up_ms_ - now_ms_, Node::to_controller_timeout_ms), channel);
}

void BrokerLifecycle::on_registered(const Result<BrokerRegistrationResponse>& answer) {
  if (state_ != State::Registering) {
    return;
  }
  if (!answer) {
    std::string why = answer.error().message;
    if (node_.kraft().raft().leader_has_this_id()) {
      why = fmt::format("the active controller also has node.id={}. Give each node its own id",
                        registration_.broker_id);
    }
    for (const std::string& failure : node_.peers().connect_failures()) {
      why += why.contains(failure) ? "" : "; " + failure;
    }
    try_again(why);
    return;
  }
  const ErrorCode error{answer->error_code};
  if (error == ErrorCode::UnsupportedVersion) {
    callbacks_.fatal(
        newer_release("The controller refuses this broker with UNSUPPORTED_VERSION: "
                      "the cluster uses features of Kafka 4.5 or later"));
    return;
  }
  if (error != ErrorCode::None) {
    try_again(said_by(error));
    return;
  }
  epoch_ = answer->broker_epoch;
  last_answer_ms_ = now_ms_;
  state_ = State::CatchingUp;
  log_info(lifecycle_logger,
           "[BrokerLifecycleManager id={}] Successfully registered broker {} with broker epoch {}",
           node_.config().node_id, node_.config().node_id, epoch_);
  look_at_image();
}

void BrokerLifecycle::try_again(const std::string& why) {
  const int32_t id = node_.config().node_id;
  if (now_ms_ >= give_up_ms_ - registration_retry_ms) {
    callbacks_.fatal({ErrorCode::BrokerNotAvailable,
                      fmt::format("Broker {} could not register with the controller quorum within "
                                  "initial.broker.registration.timeout.ms: {}",
                                  id, why)});
    return;
  }
  if (std::exchange(last_refusal_, why) != why) {
    log_warn(lifecycle_logger, "[BrokerLifecycleManager id={}] The registration failed: {}",
             id, why);
  }
  timers_.run_at(now_ms_ + registration_retry_ms, now_ms_, [this] {
    if (state_ == State::Registering) {
      register_broker();
    }
  });
}

// --- what the image says about this broker

bool BrokerLifecycle::is_replaced() const {
  const BrokerImage* holder = node_.image().broker(registration_.broker_id);
  return state_ >= State::Recovering && holder != nullptr &&
         holder->incarnation_id != registration_.incarnation_id;
}

void BrokerLifecycle::look_at_image() {
  const BrokerImage* self = node_.image().broker(registration_.broker_id);
  if (self == nullptr || self->incarnation_id != registration_.incarnation_id) {
    return;
  }
  if (state_ == State::CatchingUp) {
    log_info(lifecycle_logger,
             "[BrokerLifecycleManager id={}] The broker has caught up. Transitioning from STARTING "
             "to RECOVERY.",
             registration_.broker_id);
    state_ = State::Recovering;
    if (const Result<> opened = callbacks_.open_logs(); !opened) {
      callbacks_.fatal(opened.error());
      return;
    }
    heartbeat_now();
  }
  if (state_ == State::Recovering && !self->fenced) {
    log_info(lifecycle_logger,
             "[BrokerLifecycleManager id={}] The broker has been unfenced. Transitioning from "
             "RECOVERY to RUNNING.",
             registration_.broker_id);
    state_ = State::Running;
    callbacks_.running();
  } else if (state_ == State::Running && self->fenced && !wants_fence_) {
    heartbeat_now();
  }
  if (state_ == State::Running && self->log_dirs.empty() &&
      node_.image().metadata_version() >= metadata_version::directories) {
    register_directories();
  }
}

// The controller records a broker's directories only from metadata.version 3.7-IV2 on. After that
// upgrade, the same registration adds them, and keeps its epoch.
void BrokerLifecycle::register_directories() {
  if (std::exchange(registers_again_, true)) {
    return;
  }
  node_.to_controller<BrokerRegistrationRequest, BrokerRegistrationResponse>(
      registration_,
      [this](const Result<BrokerRegistrationResponse>& answer) {
        if (answer && answer->error_code == 0) {
          epoch_ = answer->broker_epoch;
        } else {
          log_warn(lifecycle_logger,
                   "[BrokerLifecycleManager id={}] The log directories are not registered: {}",
                   registration_.broker_id,
                   answer ? said_by(ErrorCode{answer->error_code}) : answer.error().message);
        }
        // An accepted registration is on its way to this node's image.
        timers_.run_at(now_ms_ + node_.config().broker_heartbeat_interval_ms, now_ms_, [this] {
          registers_again_ = false;
          look_at_image();
        });
      },
      Node::to_controller_timeout_ms, channel);
}

void BrokerLifecycle::on_metadata(const MetadataDelta& delta) {
  if (state_ == State::NotRunning || state_ == State::Stopped) {
    return;
  }
  look_at_image();
  for (const int32_t id : delta.changed_brokers) {
    const BrokerImage* other = node_.image().broker(id);
    if (id != registration_.broker_id && other != nullptr && !other->usable() &&
        state_ == State::Running) {
      heartbeat_now();
      return;
    }
  }
}

void BrokerLifecycle::report_now() {
  if (state_ >= State::Recovering && state_ != State::Stopped) {
    heartbeat_now();
  }
}

// --- heartbeats

void BrokerLifecycle::heartbeat_at(int64_t at_ms) {
  if (in_flight_ && at_ms <= now_ms_) {
    again_ = true;
    return;
  }
  timers_.cancel(timer_);
  timer_ = timers_.run_at(at_ms, now_ms_, [this] {
    timer_ = 0;
    heartbeat();
  });
}

void BrokerLifecycle::heartbeat() {
  BrokerHeartbeatRequest request;
  request.broker_id = registration_.broker_id;
  request.broker_epoch = epoch_;
  request.current_metadata_offset = node_.image().offset();
  request.want_fence = wants_fence_;
  request.want_shut_down = state_ == State::Stopping;
  request.offline_log_dirs = node_.storage().offline_directory_ids();
  request.cordoned_log_dirs = node_.storage().cordoned_directory_ids();
  in_flight_ = true;
  node_.to_controller<BrokerHeartbeatRequest, BrokerHeartbeatResponse>(
      request,
      [this, offline = request.offline_log_dirs.size()](Result<BrokerHeartbeatResponse> answer) {
        if (answer && answer->error_code == 0) {
          reported_offline_directories_ = std::max(reported_offline_directories_, offline);
        }
        on_heartbeat(answer);
      },
      node_.config().broker_session_timeout_ms / 2, channel);
}

void BrokerLifecycle::on_heartbeat(const Result<BrokerHeartbeatResponse>& answer) {
  if (state_ == State::Stopped) {
    return;
  }
  in_flight_ = false;
  const bool again = std::exchange(again_, false);
  const bool accepted = answer && answer->error_code == 0;
  const bool is_unregistered = node_.image().broker(registration_.broker_id) == nullptr;
  if (is_unregistered) {
    log_warn(lifecycle_logger,
             "[BrokerLifecycleManager id={}] The broker was unregistered, and serves no partition. "
             "Stop it, or restart it to join the cluster again.",
             registration_.broker_id);
  } else if (is_replaced()) {
    log_warn(lifecycle_logger,
             "[BrokerLifecycleManager id={}] Another process has registered with this node.id, so "
             "this one serves no partition. Stop it.",
             registration_.broker_id);
  } else if (!accepted) {
    log_warn(lifecycle_logger, "[BrokerLifecycleManager id={}] A heartbeat was not accepted: {}",
             registration_.broker_id,
             answer ? said_by(ErrorCode{answer->error_code}) : answer.error().message);
  } else {
    last_answer_ms_ = now_ms_;
  }
  if (state_ == State::Stopping) {
    note_shutdown_answer(answer);
    return;
  }
  // A refused heartbeat is repeated soon, but never without a pause. A broker that stays fenced asks
  // less and less often.
  const int64_t interval = std::max(node_.config().broker_heartbeat_interval_ms, 1);
  const bool stays_fenced = accepted && answer->is_fenced && !wants_fence_;
  fenced_pause_ms_ = stays_fenced ? std::clamp<int64_t>(2 * fenced_pause_ms_, 1, interval) : 0;
  int64_t pause_ms = stays_fenced ? fenced_pause_ms_ : interval;
  if (again || (!accepted && !is_unregistered && !is_replaced())) {
    pause_ms = accepted ? 1 : registration_retry_ms;
  }
  heartbeat_at(now_ms_ + pause_ms);
}

// --- farewell

void BrokerLifecycle::begin_shutdown() {
  if (state_ != State::Running && state_ != State::Recovering) {
    finish_shutdown();
    return;
  }
  log_info(lifecycle_logger, "[BrokerLifecycleManager id={}] Beginning controlled shutdown.",
           registration_.broker_id);
  state_ = State::Stopping;
  last_answer_ms_ = now_ms_;
  heartbeat_now();
  watch_shutdown();
}

void BrokerLifecycle::watch_shutdown() {
  timers_.run_at(now_ms_ + quorum_probe_interval_ms, now_ms_, [this] {
    if (now_ms_ - last_answer_ms_ >= node_.config().broker_session_timeout_ms) {
      abandon_shutdown("No controller has responded within broker.session.timeout.ms");
    } else if (state_ == State::Stopping) {
      probe_quorum();
      watch_shutdown();
    }
  });
}

// The kernel accepts connections for a busy or paused controller, but not for one that has exited.
void BrokerLifecycle::probe_quorum() {
  const std::vector<RaftAddress> controllers = node_.kraft().raft().controllers();
  const auto running = std::make_shared<size_t>(controllers.size());
  const auto count = [this, running, all = controllers.size()](bool accepted) {
    *running -= accepted ? 0 : 1;
    if (*running <= all / 2 && now_ms_ - last_answer_ms_ >= quorum_probe_interval_ms / 2) {
      abandon_shutdown("Too few controllers accept connections to form a quorum");
    }
  };
  for (const RaftAddress& controller : controllers) {
    if (controller.id != registration_.broker_id) {
      node_.peers().probe(controller.host, controller.port, quorum_probe_timeout_ms, count);
    }
  }
}

void BrokerLifecycle::abandon_shutdown(std::string_view why) {
  if (state_ == State::Stopping) {
    log_warn(lifecycle_logger,
             "[BrokerLifecycleManager id={}] {}: stopping without a controlled shutdown.",
             registration_.broker_id, why);
    finish_shutdown();
  }
}

void BrokerLifecycle::note_shutdown_answer(const Result<BrokerHeartbeatResponse>& answer) {
  const ErrorCode error = answer ? ErrorCode{answer->error_code} : ErrorCode::RequestTimedOut;
  if (error == ErrorCode::None && answer->should_shut_down) {
    log_info(lifecycle_logger,
             "[BrokerLifecycleManager id={}] The controller has asked us to exit "
             "controlled shutdown.",
             registration_.broker_id);
    finish_shutdown();
  } else if (error != ErrorCode::None && error != ErrorCode::RequestTimedOut) {
    abandon_shutdown("The controller refuses this broker's heartbeats");
  } else {
    heartbeat_at(now_ms_ + shutdown_pause_ms_);
    shutdown_pause_ms_ = std::min(2 * shutdown_pause_ms_, shutdown_heartbeat_ms);
  }
}

void BrokerLifecycle::finish_shutdown() {
  state_ = State::Stopped;
  timers_.cancel(timer_);
  if (callbacks_.stopped) {
    callbacks_.stopped();
  }
}

}  // namespace kafka
