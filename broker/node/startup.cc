// From a configuration to open listeners. If a step fails, the start ends with one sentence.
//
//   lock and read the directories -> bind the listeners -> metadata log
//   -> serve controllers                                                   so far in start()
//   -> find the leader, catch up; register -> open the logs -> ask to be unfenced -> serve
//
// Clients that connect meanwhile wait in the listen queue for some milliseconds. A controller
// without a broker serves its cluster at once. It counts as started when it knows the quorum's
// high watermark.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>
#include <variant>

#include "broker/base/check.h"
#include "broker/base/loggers.h"
#include "broker/base/starting_line.h"
#include "broker/config/broker_config_checks.h"
#include "broker/core/controller/features.h"
#include "broker/core/controller/uuids.h"
#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"
#include "broker/core/share/state_shard.h"
#include "broker/core/txn/coordinator.h"
#include "broker/evidence/group_changes.h"
#include "broker/io/host_name.h"
#include "broker/io/log_format.h"
#include "broker/node/coordinators/coordinator_driver.h"
#include "broker/node/coordinators/coordinator_settings.h"
#include "broker/node/coordinators/share_partitions.h"
#include "broker/node/coordinators/share_state_calls.h"
#include "broker/node/network_settings.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"
#include "broker/node/storage/producer_expiry.h"
#include "broker/zookeeper/properties.h"
#include "protocol/saturating.h"

namespace kafka {

Result<std::unique_ptr<Node>> Node::start(BrokerConfig config) {
  return start(std::move(config), real_host());
}

Result<std::unique_ptr<Node>> Node::start(BrokerConfig config, std::unique_ptr<Host> host) {
  TRY(check_supported(config));
  auto node = std::unique_ptr<Node>(
      new Node(std::make_unique<NodeParts>(std::move(config), std::move(host))));
  NodeParts& parts = *node->parts_;
  log_info(server_logger, "[KafkaRaftServer nodeId={}] Starting", parts.config.node_id);
  for (const auto step : {&NodeParts::load_security, &NodeParts::open_storage, &NodeParts::bind_listeners,
        &NodeParts::start_metadata, &NodeParts::start_roles}) {
    TRY((parts.*step)());
  }
  return node;
}

Result<> NodeParts::open_storage() {
  return storage.open(config);
}

Result<> NodeParts::open_recorder() {
  const bool is_graded = !config.kraftlab_evidence_path.empty();
  if (!is_graded && planned_faults) {
    return fail(ErrorCode::InvalidConfig,
                "kraftlab.faults needs kraftlab.evidence.path, where the broker records each fault "
                "that fires");
  }
  if (!is_graded && config.kraftlab_live_path.empty()) {
    return {};
  }
  recorder =
      TRY(is_graded ? EvidenceRecorder::open(config.kraftlab_evidence_path)
                    : EvidenceRecorder::open_live(config.kraftlab_live_path, config.node_id));
  recorder->set_alarm([this](int64_t delay_ms, std::function<void()> ring) {
    timers.run_at(now_ms + delay_ms, now_ms, std::move(ring));
  });
  if (planned_faults) {
    auto faults = TRY(FaultPlan::parse(config.kraftlab_faults));
    recorder->set_faults(std::move(faults), planned_faults.get());
  }
  if (config.is_set("kraftlab.faults.path")) {
    TRY(recorder->faults()->follow_file(std::string(config.text("kraftlab.faults.path").value_or(""))));
  }
  events = std::make_unique<EvidenceEvents>(*recorder);
  recorder->set_repeat([this] {
    events->repeat(
        [this](const std::string& group) { return groups && groups->find(group) != nullptr; });
    if (quorum_recorder) {
      quorum_recorder->repeat();
    }
  });
  replicas.context().observer = events.get();
  peers.on_unanswered([this](const std::string& client_id, int32_t correlation_id) {
    events->on_unanswered(client_id, correlation_id);
  });
  server.set_recorder(recorder.get());
  return {};
}

// The picture of a graded run shows the quorum only if it has several voters.
Result<> NodeParts::record_quorum(Kraft& kraft) {
  const bool is_graded = !config.kraftlab_evidence_path.empty();
  if (!recorder || (is_graded && kraft.raft().voters().size() == 1)) {
    return {};
  }
  quorum_recorder = std::make_unique<QuorumRecorder>(*recorder, kraft.image());
  kraft.set_observer(*quorum_recorder);
  return quorum_recorder->start(kraft.raft(), kraft.log());
}

void NodeParts::apply_limits() {
  server.set_limits(server_limits(config));
  fetch_sessions.set_slots(static_cast<size_t>(config.max_incremental_fetch_session_cache_slots));
}

KraftIdentity NodeParts::identity() const {
  KraftIdentity identity;
  identity.cluster_id = storage.cluster_id();
  identity.metadata_directory_id = storage.metadata_directory_id();
  for (Listener listener : config.advertised_listeners) {
    if (const auto bound = ports.find(listener.name); listener.port == 0 && bound != ports.end()) {
      listener.port = bound->second;
    }
    if (listener.host.empty()) {
      listener.host = canonical_host_name();
    }
    identity.bound_advertised_listeners.push_back(std::move(listener));
  }
  return identity;
}

Result<> NodeParts::start_metadata() {
  auto kraft = TRY(Kraft::open(files, random, config, identity(), now_ms));
  if (const auto gap = kraft->first_gap()) {
    log_warn(raft_logger,
             "The metadata log in {} has no record at offset {}, so no Kafka node wrote it. The "
             "node starts with the records that it has.",
             config.metadata_log_dir, *gap);
  }
  TRY(record_quorum(*kraft));
  metadata.own(
      std::move(kraft), config.controller_quorum_request_timeout_ms,
      {.publish = [this](const MetadataDelta& delta) { on_metadata(delta); },
       .is_published = [this] { return is_published(); },
       .fatal =
           [this](const Error& error) {
             halt(server_logger,
                  fmt::format(
                      "The metadata log cannot be {}, this node stops: {}",
                      error.code == ErrorCode::UnsupportedVersion ? "read" : "trusted any more",
                      error.message));
           },
       .reply =
           [this](const ReplyTo& to, RaftResponse& response) {
             std::visit([&](auto& message) { node->reply(to, message); }, response);
           },
       .leader_moved = [this](bool became_active) { on_leader_moved(became_active); }});
  if (config.is_set("controller.quorum.append.linger.ms")) {
    metadata.set_linger(config.controller_quorum_append_linger_ms);
  }
  if (zookeeper::has_joined(config)) {  // a ZooKeeper does not know the name that others use for it
    metadata.ignore_advertised_endpoints();
  }
  return metadata.kraft().start(now_ms);
}

// This node's requests to itself need no rights, so alone it would not notice.
void NodeParts::warn_of_anonymous_nodes() const {
  if (!authorizer || authorizer->allows_without_acl() ||
      authorizer->is_super_user("User:ANONYMOUS")) {
    return;
  }
  for (const Listener& listener : config.listeners) {
    if (listener.protocol == SecurityProtocol::Plaintext &&
        config.is_controller_listener(listener.name)) {
      log_warn(server_logger,
               "Listener {} is PLAINTEXT, so the authorizer denies other nodes as User:ANONYMOUS, "
               "and Apache Kafka would not start. Give it SSL or SASL, and put the nodes' "
               "principals into super.users",
               listener.name);
    }
  }
}

Result<> NodeParts::start_roles() {
  warn_of_anonymous_nodes();
  if (config.is_broker) {
    log_info(broker_logger, "[BrokerServer id={}] {}", config.node_id, starting_line);
  }
  server.start_controller_listeners();
  join_cluster();
  watch_startup_time();
  finish_event();
  return {};
}

// Each loads its partitions as their logs are opened.
void NodeParts::start_coordinators() {
  groups = std::make_unique<GroupCoordinator>(group_settings(config, *node), random);
  groups->set_connected(is_connected);
  group_driver =
      std::make_unique<CoordinatorDriver<GroupShard>>(*groups, *node, replicas, timers, now_ms);
  group_driver->set_writes(group_writes(config));
  if (events) {
    group_driver->on_append([this](const GroupAppend& append) {
      events->on_groups(group_changes(*append.records, *groups, metadata.kraft().image()));
    });
  }
  transactions = std::make_unique<TransactionCoordinator>(transaction_settings(config, *node));
  transaction_driver = std::make_unique<CoordinatorDriver<TransactionShard>>(
      *transactions, *node, replicas, timers, now_ms);
  transaction_markers = std::make_unique<TransactionMarkers>(*node, *transactions, timers, now_ms);
  share_coordinator = std::make_unique<ShareCoordinator>(share_state_context(config, *node));
  share_driver = std::make_unique<CoordinatorDriver<ShareStateShard>>(*share_coordinator, *node,
                                                                      replicas, timers, now_ms);
  share_driver->set_writes(share_state_writes(config));
  share_partitions = std::make_unique<SharePartitions>(*node, delivery_settings(config),
                                                       config.group_share_max_share_sessions);
  every(config.share_coordinator_state_topic_prune_interval_ms,
        [this] { prune_share_state(*node); });
  partition_listeners = {group_driver.get(), transaction_driver.get(), share_driver.get(),
                         share_partitions.get()};
}

// The image says which logs this broker has.
Result<> NodeParts::open_broker() {
  start_coordinators();
  TRY(open_logs());
  // Before finish_opening(), which forgets which directories have one.
  TRY(storage.remove_clean_shutdown_markers());
  storage.finish_opening();
  directory_moves->resume();
  producer_ids->watch_from_now();
  logs_open = true;
  return {};
}

void NodeParts::join_cluster() {
  if (config.is_controller) {
    controller_registration->start(controller_registration_request());
  }
  if (config.is_broker) {
    lifecycle->start(broker_registration(), {.open_logs = [this] { return open_broker(); },
                                             .running = [this] { start_serving(); },
                                             .fatal = [this](const Error& e) { fail_start(e); },
                                             .stopped = [this] { await_brokers(now_ms, node->image().offset()); }});
  }
}

void NodeParts::watch_startup_time() {
  timers.run_at(add_sat(now_ms, config.server_max_startup_time_ms), now_ms, [this] {
    if (!serving && !stopping) {
      fail_start({ErrorCode::RequestTimedOut,
                  fmt::format("The node did not start within server.max.startup.time.ms={}. Check "
                              "that it can reach the controllers",
                              config.server_max_startup_time_ms)});
    }
  });
}

BrokerRegistrationRequest NodeParts::broker_registration() {
  BrokerRegistrationRequest request;
  request.broker_id = config.node_id;
  request.cluster_id = storage.cluster_id();
  request.incarnation_id = random_uuid(random);
  request.rack = config.broker_rack;
  request.log_dirs = storage.directory_ids();
  request.previous_broker_epoch = storage.previous_broker_epoch();
  for (const Endpoint& endpoint : metadata.kraft().endpoints(false)) {
    request.listeners.push_back(
        {endpoint.listener, endpoint.host, endpoint.port, endpoint.security_protocol});
  }
  for (const SupportedFeature& feature : registered_features()) {
    request.features.push_back({feature.name, feature.min_version, feature.max_version});
  }
  return request;
}

ControllerRegistrationRequest NodeParts::controller_registration_request() const {
  ControllerRegistrationRequest request;
  request.controller_id = config.node_id;
  request.incarnation_id = metadata.kraft().controller_incarnation_id();
  for (const Endpoint& endpoint : metadata.kraft().endpoints(true)) {
    request.listeners.push_back(
        {endpoint.listener, endpoint.host, endpoint.port, endpoint.security_protocol});
  }
  for (const SupportedFeature& feature : registered_features()) {
    request.features.push_back({feature.name, feature.min_version, feature.max_version});
  }
  return request;
}

void NodeParts::fail_start(const Error& error) {
  start_failure = error;
  exit_code = 1;
  stopping = true;
  loop.stop();
}

void NodeParts::start_serving() {
  if (serving.exchange(true)) {
    return;
  }
  if (authorizer) {
    authorizer->note_metadata_loaded();
  }
  for (const auto& [key, credential] : metadata.kraft().image().scram()) {
    log_info("org.apache.kafka.controller.ScramControlManager",  // test fixtures wait for this line
             "Replayed UserScramCredentialRecord creating new entry for {} with mechanism {}.",
             credential.name, credential.mechanism == 1 ? "SCRAM_SHA_256" : "SCRAM_SHA_512");
  }
  start_upkeep();
  server.start();
  for (const Listener& listener : config.listeners) {
    if (ports.contains(listener.name)) {
      log_info("kafka.network.SocketServer", "Listening on {}://{}:{}", listener.name,
               listener.host.empty() ? "*" : listener.host, ports.at(listener.name));
    }
  }
  if (config.is_broker) {
    log_info(broker_logger, "[BrokerServer id={}] Transition from STARTING to STARTED",
             config.node_id);
  }
  say_started();
}

void NodeParts::say_started() const {
  if (serving && heeds_signals) {
    log_info(server_logger, "[KafkaRaftServer nodeId={}] Kafka Server started", config.node_id);
    if (zookeeper::has_joined(config)) {  // scripts of that time wait for this line
      log_info("kafka.server.KafkaServer", "[KafkaServer id={}] started", config.node_id);
    }
  }
}

// --- periodic work

void NodeParts::start_upkeep() {
  if (!config.is_broker) {
    return;
  }
  schedule_checkpoints();
  isr->start();
  timers.run_at(add_sat(now_ms, config.log_initial_task_delay_ms), now_ms, [this] {
    check_retention();
    every(config.log_retention_check_interval_ms, [this] { check_retention(); });
  });
  log_cleaner->start();
  expire_producers_regularly(*node);
}

// All write only what changed, so an idle broker touches no file. A minute after a write, the
// kernel has already put most pages on disk. An immediate flush would have to write all of them.
// After a crash, the next start checks the unflushed records again.
void NodeParts::schedule_checkpoints() {
  every(config.replica_high_watermark_checkpoint_interval_ms, [this] {
    if (const Result<> written = storage.write_high_watermarks(); !written) {
      log_error("kafka.server.ReplicaManager", "Cannot write the high watermarks: {}",
                written.error().message);
    }
  });
  every(config.log_flush_offset_checkpoint_interval_ms, [this] { storage.flush_changed(now_ms); });
  every(config.log_flush_start_offset_checkpoint_interval_ms, [this] {
    if (const Result<> written = storage.write_log_starts(); !written) {
      log_error(log_manager_logger, "Cannot write the log start offsets: {}",
                written.error().message);
    }
  });
  every(config.log_flush_scheduler_interval_ms,
        [this] { storage.flush_changed(now_ms, Storage::Flushed::Due); });
}

void NodeParts::check_retention() {
  storage.apply_retention(now_ms, Storage::Retained::NotCompacted);
  const int move =
      planned_faults ? planned_faults->take_caught_up(now_ms, log_cleaner->idle_ms()) : 0;
  if (move > 0) {
    log_info("kafka.log.LogManager",
             "Retention and compaction have caught up with move {} of the clock", move);
  }
}

void NodeParts::arm_deletions() {
  const int64_t next = storage.next_deletion_ms();
  if (!serving || next >= deletions_timer_ms_) {
    return;
  }
  deletions_timer_ms_ = next;
  timers.run_at(next, now_ms, [this] {
    deletions_timer_ms_ = INT64_MAX;
    storage.run_deletions(now_ms);
  });
}

}  // namespace kafka
