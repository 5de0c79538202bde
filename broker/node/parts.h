// NodeParts: all parts of a node, in the order in which they are built.
// Later parts refer to earlier ones and are destroyed before them.
//
//   host:    clocks                    files   entropy
//   loop --- timers --- disk thread      |    random
//     |        |              |       storage --- replicas --- purgatory, fetch sessions
//     |      peers            |          |
//     |        +---------- metadata (kraft: raft, controller, image)
//     |        |              |
//     |      controller calls: lifecycle, controller registration, producer ids
//   server --- dispatch --- handlers --- groups
//
// process.roles decides the shape. A controller has no logs, groups and lifecycle. A broker's kraft
// only observes. A node with both roles has everything. A single node is a cluster of one: its
// broker registers, sends heartbeats and shuts down like any other.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <source_location>
#include <string>
#include <vector>

#include "broker/base/env.h"
#include "broker/base/time_ms.h"
#include "broker/config/broker_config.h"
#include "broker/core/purgatory.h"
#include "broker/core/quota/quotas.h"
#include "broker/core/replica/departures.h"
#include "broker/core/replica/fetch_sessions.h"
#include "broker/core/replica/replica_table.h"
#include "broker/core/security/standard_authorizer.h"
#include "broker/core/shares.h"
#include "broker/evidence/events.h"
#include "broker/evidence/planned_faults.h"
#include "broker/evidence/quorum_recorder.h"
#include "broker/evidence/recorder.h"
#include "broker/io/host.h"
#include "broker/io/peers.h"
#include "broker/io/server.h"
#include "broker/io/timers.h"
#include "broker/node/clients/client_throttle.h"
#include "broker/node/clients/lost_clients_watch.h"
#include "broker/node/coordinators/key_partitions.h"
#include "broker/node/coordinators/transaction_markers.h"
#include "broker/node/metadata/broker_failures.h"
#include "broker/node/metadata/broker_lifecycle.h"
#include "broker/node/metadata/controller_registration.h"
#include "broker/node/metadata/metadata_driver.h"
#include "broker/node/metadata/producer_ids.h"
#include "broker/node/replication/isr_driver.h"
#include "broker/node/replication/partition_listener.h"
#include "broker/node/replication/replica_fetcher.h"
#include "broker/node/rpc/controller_calls.h"
#include "broker/node/rpc/local_calls.h"
#include "broker/node/scheduling/slow_events.h"
#include "broker/node/scheduling/turns.h"
#include "broker/node/scheduling/worker_queue.h"
#include "broker/node/security/security_settings.h"
#include "broker/node/storage/directory_driver.h"
#include "broker/node/storage/directory_moves.h"
#include "broker/node/storage/log_cleaner.h"
#include "broker/node/storage/storage.h"
#include "protocol/record_batch.h"

namespace kafka {

class Authenticator;
template <class Shard>
class CoordinatorDriver;
class GroupCoordinator;
class GroupShard;
class Metrics;
class Node;
class ShareCoordinator;
class SharePartitions;
class ShareStateShard;
class TransactionCoordinator;
class TransactionShard;
class ZooKeeperDriver;

struct NodeParts : public RequestSink {
  NodeParts(BrokerConfig configuration, std::unique_ptr<Host> the_host);
  ~NodeParts() override;

  // Builds what refers to the node itself.
  void attach(Node& owner);
  // At the start, and after a change of the settings of TLS or SASL.
  Result<> load_security();

  // dispatch.cc
  void on_request(Caller& connection, uint64_t sequence, std::span<uint8_t> frame) override;
  void call_here(Caller& from, std::span<uint8_t> frame, LocalCalls::Done done);
  void close_connection(const ReplyTo& to, std::string_view reason);
  void on_invalid_length(const Caller& connection, int32_t length) override;
  void on_disconnect(const Caller& connection) override;
  void on_closed(uint64_t connection_id) override;

  // each_event.cc
  void hook_into_loop();
  void read_clock();
  void finish_event();
  void note_slow_event();
  void check_invariants();  // invariants.cc

  // What became committed: logs are opened and removed, roles set, configurations reloaded.
  void publish(const MetadataDelta& delta);  // publisher.cc
  bool is_published() const { return unpublished_.empty(); }
  Result<> open_logs();                    // publisher.cc: of everything in the image
  void reconfigure(BrokerConfig changed);  // publisher.cc
  // failed_directories.cc
  void look_after_directories();
  void look_after_full_directory();
  void await_report_of_failure();
  [[noreturn]] void halt(std::string_view logger, const std::string& reason);

  // startup.cc, in this order
  Result<> open_storage();
  Result<> bind_listeners();  // listeners.cc
  Result<> open_recorder();
  Result<> record_quorum(Kraft& kraft);
  Result<> start_metadata();
  Result<> start_roles();
  void start_serving();
  void say_started() const;  // once clients are served and signals heeded
  // shutdown.cc
  void begin_stop();  // of what others should know about; then the loop ends
  void shut_down();   // after the loop

  std::unique_ptr<Host> host;
  BrokerConfig config;
  TimeMs now_ms;                                  // of the event at hand
  std::unique_ptr<PlannedFaults> planned_faults;  // null without kraftlab.faults
  Files& files;
  SeededRandom random;
  EventLoop& loop;
  Timers timers;
  DiskThread& disk;
  ReplicaTable replicas;
  Storage storage;
  Purgatory purgatory;
  Departures departures;
  FetchSessions fetch_sessions;
  BatchValidator batch_validator;
  TimerId batch_buffers_timer = 0;
  Peers peers;
  LocalCalls local_calls;
  ControllerCalls controller_calls;
  MetadataDriver metadata;
  // Built by attach(): they refer to the node.
  std::unique_ptr<ProducerIds> producer_ids;
  KeyPartitions key_partitions;
  std::unique_ptr<ReplicaFetchers> fetchers;
  std::unique_ptr<IsrDriver> isr;
  std::unique_ptr<DirectoryDriver> directories;
  std::unique_ptr<DirectoryMoves> directory_moves;
  std::unique_ptr<LogCleaner> log_cleaner;
  std::unique_ptr<BrokerLifecycle> lifecycle;
  std::unique_ptr<ControllerRegistration> controller_registration;
  std::unique_ptr<BrokerFailures> failures;
  std::unique_ptr<LostClientsWatch> lost_clients;
  std::unique_ptr<EvidenceRecorder> recorder;
  std::unique_ptr<EvidenceEvents> events;  // with a recorder only
  std::unique_ptr<QuorumRecorder> quorum_recorder;
  Server server;
  SecuritySettings security;
  std::unique_ptr<Authenticator> authenticator;
  std::optional<StandardAuthorizer> authorizer = StandardAuthorizer::of(config);
  Quotas quotas;
  ClientThrottle throttle;
  const IsConnected is_connected = [this](uint64_t id) { return server.caller_of(id) != nullptr; };
  const WorkerQueue::HasLeft client_has_left = [this](uint64_t id) {
    return server.client_has_left(id);
  };
  WorkerQueue worker_queue{host->worker(), host->background(), client_has_left};
  // Built by start_coordinators().
  std::unique_ptr<GroupCoordinator> groups;
  std::unique_ptr<CoordinatorDriver<GroupShard>> group_driver;
  std::unique_ptr<TransactionCoordinator> transactions;
  std::unique_ptr<CoordinatorDriver<TransactionShard>> transaction_driver;
  std::unique_ptr<TransactionMarkers> transaction_markers;
  std::unique_ptr<ShareCoordinator> share_coordinator;
  std::unique_ptr<CoordinatorDriver<ShareStateShard>> share_driver;
  std::unique_ptr<SharePartitions> share_partitions;
  std::vector<PartitionListener*> partition_listeners;
  std::unique_ptr<ZooKeeperDriver> zookeeper_driver;  // only after Node::serve_zookeeper()
  std::unique_ptr<Metrics> metrics;                   // only with kraftlab.metrics.port
  SlowEvents slow_events;
  Turns turns;
  Node* node = nullptr;

  std::map<std::string, std::vector<std::function<void(Result<>)>>> topics_on_demand;
  std::map<std::string, int32_t, std::less<>> ports;  // by listener, as they really are
  std::optional<Error> start_failure;
  bool logs_open = false;
  std::atomic<bool> serving = false;
  bool heeds_signals = false;
  bool stopping = false;
  int exit_code = 0;

 private:
  void dispatch(Caller& connection, uint64_t sequence, std::span<uint8_t> frame);
  Turns::World world_of_turns();
  std::string name_of_client(uint64_t connection_id);
  std::optional<ControllerCalls::Where> active_controller() const;
  void on_metadata(const MetadataDelta& delta);
  void on_leader_moved(bool became_active);
  void note_controller_started();
  void complete_waiters();
  void try_parked();
  void go_on_soon();
  void arm_purgatory();
  // As with Apache Kafka's scheduler, a task with an interval below 1 runs once.
  void every(int64_t interval_ms, std::function<void()> task,
             std::source_location from = std::source_location::current());

  // coordinators.cc
  void rebalance_all_groups();
  void note_internal_topics();
  void start_share_changes();
  void close_share_sessions(uint64_t connection_id);

  // listeners.cc
  Result<> bind_listener(const Listener& listener);
  void update_listeners(const BrokerConfig& before);

  // startup.cc
  KraftIdentity identity() const;
  void start_coordinators();
  Result<> open_broker();
  void join_cluster();
  BrokerRegistrationRequest broker_registration();
  ControllerRegistrationRequest controller_registration_request() const;
  void fail_start(const Error& error);
  void start_upkeep();
  void schedule_checkpoints();
  void check_retention();
  void arm_deletions();
  void apply_limits();
  void watch_startup_time();
  void warn_of_anonymous_nodes() const;

  // shutdown.cc
  void await_brokers(int64_t began_ms, int64_t offset);
  void leave_quorum(int64_t began_ms);
  void close_broker();

  // publisher.cc
  struct Unpublished {
    TopicIdPartition partition;
    std::shared_ptr<TopicReplicas> of_deleted_topic;  // whose log goes; null: as the image says
  };
  void publish_some();
  void apply_change(const TopicIdPartition& partition);
  void open_later(const TopicIdPartition& partition);
  void remove_log(const Unpublished& removed);
  void remove_unpublished_logs();
  void give_up_lost_leaderships(const TopicImage& topic);
  void reload_configs(const MetadataDelta& delta);
  void remove_topics(const MetadataDelta& delta);
  Result<> apply_partition(const TopicImage& topic, int32_t index);
  TopicReplicas& topic_replicas(const TopicImage& topic);
  void remove_replica(const TopicImage& topic, int32_t index);
  void close_replica(const std::string& topic, const TopicIdPartition& partition);
  void note_brokers();
  void set_replication_quotas();

  int64_t purgatory_timer_ms_ = INT64_MAX;
  int64_t deletions_timer_ms_ = INT64_MAX;
  int64_t last_event_us_ = 0;
  bool going_on_ = false;
  bool tried_parked_ = false;  // for as long as this event may
  std::deque<Unpublished> unpublished_;
  std::set<TopicIdPartition> unopened_;  // their logs could not be made; they are tried again
  TimerId room_timer_ = 0;               // ends the fencing for a full disk
};

}  // namespace kafka
