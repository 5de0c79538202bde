// Controller: the rules of the cluster. decide_*() turns a request into records and a reply.
// apply() turns records into state; nothing else changes the state.
//
// decide_*() is const. It checks the request against the state, and returns the records to write
// and the reply to send once they are durable. The caller appends the records and calls apply()
// with them in the same event, so that the next decision sees them. It holds the reply until the
// records are committed. A decision without records is answered at once.
//
//   request --decide--> records + reply          (nothing has changed yet)
//   records --append--> metadata log, offset N
//   records --apply---> this state               (ahead of what is committed)
//   commit of N ------> MetadataImage, reply     (now everybody sees it)
//
// So `state()` is ahead of the committed image that brokers and clients see.
// When the controller loses leadership, reset() returns to the committed image.
//
// The records of one decision fit in one batch (max_records_per_batch), which is written whole or
// not at all. Decisions that may be larger return several batches, and say so.
//
// The log holds only what must survive a change of controllers. sessions() keeps the rest, such as
// the time of each broker's last heartbeat. run_upkeep() does the work that no request asks for
// (expired sessions, unbalanced leaders); the active controller calls it at next_upkeep_ms().
//
// Rules that need only the image are free functions:
// client_quotas.h, scram.h, acls.h, delegation_tokens.h, features.h.
//
// Note: notes/metadata_log.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/base/env.h"
#include "broker/base/time_ms.h"
#include "broker/config/broker_config.h"
#include "broker/core/controller/broker_sessions.h"
#include "broker/core/controller/image.h"
#include "broker/core/controller/partition_change.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/20_delete_topics.h"
#include "protocol/api/37_create_partitions.h"
#include "protocol/api/43_elect_leaders.h"
#include "protocol/api/45_alter_partition_reassignments.h"
#include "protocol/api/56_alter_partition.h"
#include "protocol/api/57_update_features.h"
#include "protocol/api/62_broker_registration.h"
#include "protocol/api/63_broker_heartbeat.h"
#include "protocol/api/70_controller_registration.h"
#include "protocol/api/73_assign_replicas_to_dirs.h"
#include "protocol/cluster_records.h"
#include "protocol/result.h"

namespace kafka {

class NewPartitions;  // new_partitions.h

// The most records in one batch. A request that needs more gets POLICY_VIOLATION.
inline constexpr size_t max_records_per_batch = 10'000;
inline constexpr int64_t producer_id_block_size = 1000;

template <class Reply>
struct Decision {
  std::vector<MetadataRecord> records;
  Reply reply;
};

// Several batches, each atomic by itself, in order.
using RecordBatches = std::vector<std::vector<MetadataRecord>>;

template <class Reply>
struct BatchedDecision {
  RecordBatches batches;
  Reply reply;
};

// What a broker sends to register.
struct BrokerRegistration {
  std::string cluster_id;  // "": not checked (the broker in this process)
  int32_t broker_id = -1;
  Uuid incarnation_id;
  std::vector<Endpoint> endpoints;
  std::vector<SupportedFeature> features;
  std::optional<std::string> rack;
  std::vector<Uuid> log_dirs;
  int64_t previous_broker_epoch = no_broker_epoch;  // from .kafka_cleanshutdown; -1 after a crash
  // The process that sends this registration holds the lock on the broker's directories.
  bool holds_directory_lock = false;
};

// One configuration to change.
struct ConfigOp {
  enum class Kind : int8_t { Set = 0, Delete = 1, Append = 2, Subtract = 3 };
  std::string name;
  std::optional<std::string> value;
  Kind kind = Kind::Set;
};

struct ConfigAlteration {
  ConfigResource resource;
  std::vector<ConfigOp> ops;
  // AlterConfigs (key 33): ops are the complete new set; configurations that it lacks are removed.
  bool replace_all = false;
};

struct ProducerIdBlock {
  int64_t first_id = 0;
  int32_t length = 0;
};

class Controller {
 public:
  // `config` and `random` must outlive the controller. `random` generates topic ids.
  Controller(const BrokerConfig& config, Random& random);

  // Starts from a committed image (activation), or returns to one (leadership lost).
  // All sessions start again.
  void reset(const MetadataImage& committed);

  // Applies records that were appended; the last one is at `last_offset`. They come from decide_*()
  // or from the log, so a record that does not fit the state is a bug, not an error.
  void apply(const std::vector<MetadataRecord>& records, int64_t last_offset);

  // kraft.version is a control record, which raft appends.
  void apply_kraft_version(int16_t level) { state_.set_kraft_version(level); }

  const MetadataImage& state() const { return state_; }
  const BrokerSessions& sessions() const { return sessions_; }
  void on_local_broker_replaced() { sessions_.forget_local(); }

  // --- topics (create_topics.cc, delete_topics.cc, create_partitions.cc).
  // The handler fills in the `configs` of a CreateTopics result.
  Decision<CreateTopicsResponse> decide_create_topics(const CreateTopicsRequest& request) const;
  Decision<DeleteTopicsResponse> decide_delete_topics(const DeleteTopicsRequest& request,
                                                      int16_t version) const;
  Decision<CreatePartitionsResponse> decide_create_partitions(
      const CreatePartitionsRequest& request) const;

  // --- configurations (alter_configs.cc). One result per alteration, in order.
  // Successful ones are written even if others fail.
  Decision<std::vector<Result<>>> decide_alter_configs(
      const std::vector<ConfigAlteration>& alterations, bool validate_only) const;

  // --- producer ids. Once the record is durable, the block belongs to this broker alone.
  Decision<Result<ProducerIdBlock>> decide_allocate_producer_ids(int32_t broker_id,
                                                                 int64_t broker_epoch) const;

  // --- brokers (brokers.cc). `next_offset` is the offset of the first record: it becomes the epoch
  // of a new registration. A retry by the same incarnation keeps its epoch.
  struct Registered {
    RecordBatches batches;
    int64_t broker_epoch = no_broker_epoch;
  };
  Result<Registered> decide_register_broker(const BrokerRegistration& registration,
                                            int64_t next_offset, int64_t now_ms) const;
  // Fences at once: the broker is known to be dead.
  Result<RecordBatches> decide_fence_broker(int32_t broker_id, int64_t broker_epoch) const;
  Result<RecordBatches> decide_unregister_broker(int32_t broker_id) const;

  // --- heartbeats (heartbeats.cc). They unfence, fence and stop a broker.
  // Call note_heartbeat() right
  // after the records were appended and applied, even if there were none. STALE_BROKER_EPOCH if the
  // broker is not registered or has another epoch.
  using Heartbeat = BatchedDecision<BrokerHeartbeatResponse>;
  Result<Heartbeat> decide_heartbeat(const BrokerHeartbeatRequest& request) const;
  void note_heartbeat(const BrokerHeartbeatRequest& request, int64_t now_ms);
  // Whether each broker that serves clients has reported this offset of the metadata log.
  bool brokers_have_read(int64_t offset) const {
    return offset <= sessions_.lowest_active_offset(state_);
  }

  // --- controllers (controllers.cc)
  Decision<ControllerRegistrationResponse> decide_register_controller(
      const ControllerRegistrationRequest& request) const;
  Result<RecordBatches> decide_unregister_controller(int32_t controller_id) const;

  // --- partitions. The leader of a partition changes its ISR (alter_partition.cc):
  BatchedDecision<AlterPartitionResponse> decide_alter_partition(
      const AlterPartitionRequest& request, int16_t version) const;
  // Records that end a disagreement on partition epochs after an upgrade (partition_epochs.cc).
  RecordBatches decide_restate_epochs() const;
  // elect_leaders.cc, reassign_partitions.cc, replica_directories.cc
  Decision<ElectLeadersResponse> decide_elect_leaders(const ElectLeadersRequest& request) const;
  Decision<AlterPartitionReassignmentsResponse> decide_reassign_partitions(
      const AlterPartitionReassignmentsRequest& request) const;
  BatchedDecision<AssignReplicasToDirsResponse> decide_assign_directories(
      const AssignReplicasToDirsRequest& request) const;

  // --- features (update_features.cc). Only checks kraft.version: raft changes it.
  Decision<UpdateFeaturesResponse> decide_update_features(const UpdateFeaturesRequest& request,
                                                          int16_t version) const;
  static Decision<UpdateFeaturesResponse> reject_all_features(const Error& error);

  // --- upkeep (upkeep.cc). Fences silent brokers; returns leadership to preferred leaders
  // (auto.leader.rebalance.enable); elects unclean leaders where allowed; removes expired
  // delegation tokens. The caller appends and applies the records. Not const: it remembers
  // when it ran.
  RecordBatches run_upkeep(TimeMs now_ms);
  int64_t next_upkeep_ms() const;

 private:
  // A change of the brokers, as far as partitions are concerned; -1: none.
  struct BrokerChange {
    int32_t leaves = -1;   // fenced, stopping, gone
    int32_t returns = -1;  // may lead again
    int32_t unclean = -1;  // leaves, and what it had not fsynced may be gone
  };

  void note(const MetadataRecord& record, int64_t offset);
  bool is_usable(int32_t broker_id) const;
  bool epochs_may_differ() const;
  // The election rules for a topic's partitions, as the topic and the cluster are configured.
  PartitionRules partition_rules(const TopicImage& topic, const BrokerChange& change) const;
  std::optional<std::string> topic_config(const TopicImage& topic, std::string_view name) const;
  bool unclean_election_enabled(const TopicImage& topic) const;
  // A PartitionChange for every partition that `concerned` selects, after the change.
  template <class Concerned>
  void update_partitions(const BrokerChange& change, Concerned concerned,
                         RecordBatches& batches) const;
  void update_isr_members(const BrokerChange& change, RecordBatches& batches) const;
  void update_eligible(const BrokerChange& change, RecordBatches& batches) const;
  void add_unfencing(const BrokerImage& broker, RecordBatches& batches) const;
  void add_stopping(const BrokerImage& broker, RecordBatches& batches) const;
  void add_fencing(const BrokerImage& broker, RecordBatches& batches) const;
  void add_directory_changes(const BrokerImage& broker, const BrokerHeartbeatRequest& request,
                             RecordBatches& batches) const;
  void add_offline_directories(const BrokerImage& broker, const std::vector<Uuid>& offline,
                               RecordBatches& batches) const;
  bool has_leaderships(int32_t broker_id) const;

  // The broker's registration, or STALE_BROKER_EPOCH.
  Result<const BrokerImage*> registered(int32_t broker_id, int64_t broker_epoch) const;

  int64_t sweep_tokens(TimeMs now_ms, RecordBatches& batches) const;

  // alter_partition.cc, elect_leaders.cc, reassign_partitions.cc
  Result<> check_alter_partition(int32_t broker_id, const PartitionImage* partition,
                                 const AlterPartitionRequest::PartitionData& asked) const;
  Result<PartitionChangeRecord> elect_leader(const TopicImage& topic, int32_t partition_id,
                                             bool preferred) const;
  Result<std::optional<PartitionChangeRecord>> reassign(
      const std::string& topic_name,
      const AlterPartitionReassignmentsRequest::ReassignablePartition& wanted,
      bool may_change_factor, NewPartitions& placed) const;
  Result<std::optional<PartitionChangeRecord>> cancel_reassignment(
      const TopicImage& topic, int32_t partition_id, const PartitionImage& partition) const;
  Result<const PartitionImage*> assign_directory(const BrokerImage& broker, const Uuid& directory,
                                                 const Uuid& topic_id, int32_t index,
                                                 RecordBatches& batches) const;
  // update_features.cc
  std::optional<std::string> reason_not_supported(
      const UpdateFeaturesRequest::FeatureUpdateKey& update) const;
  Result<> check_feature_update(const UpdateFeaturesRequest::FeatureUpdateKey& update,
                                int16_t version,
                                const std::map<std::string, int16_t>& proposed) const;
  AlterPartitionResponse::PartitionData alter_partition(
      int32_t broker_id, const TopicImage& topic, const AlterPartitionRequest::PartitionData& asked,
      RecordBatches& batches) const;
  // True when there is more to do.
  bool balance_leaders(RecordBatches& batches) const;
  bool recover_leaderless(RecordBatches& batches) const;

  const BrokerConfig& config_;
  Random& random_;
  MetadataImage state_;
  BrokerSessions sessions_;

  static constexpr int64_t not_started = -1;
  static constexpr int64_t recovery_is_due = 0;
  int64_t next_balance_ms_ = not_started;
  int64_t next_recovery_ms_ = not_started;
  int64_t next_sweep_ms_ = 0;
  bool must_restate_epochs_ = false;
};

// Appends to the last batch; starts a new one if that is full.
void add_record(RecordBatches& batches, MetadataRecord record);

// A resource's own values after the alteration. AlterConfigs starts from nothing.
Result<ConfigMap> altered_configs(const ConfigAlteration& alteration, const MetadataImage& image,
                                  const BrokerConfig& config);

}  // namespace kafka
