// The rules of leadership: what happens to a partition when its ISR,
// its replicas or the brokers change.
//
// Pure: takes a partition and a target, and returns the PartitionChange record (nullopt if nothing
// changes). Every change goes through the same steps:
//
//   1. If all new replicas of a reassignment are in the ISR, the reassignment is complete.
//   2. If the ISR falls below min.insync.replicas, a replica that leaves it joins the ELR
//      (KIP-966), the eligible leaders: it has every acknowledged record.
//   3. The election (below).
//   4. If a replica is removed, the leader epoch grows, so that the replica is fenced.
//      Before 3.6-IV0 it also grows when the ISR shrinks.
//   5. If no replica can lead, the record keeps the last leader: no other replica has more records.
//
// The first match leads. "Valid" means: in the ISR, or in the ELR if the ISR is empty;
// the broker is alive and the log directory online.
//
//   preferred election   the first replica if valid, the leader if valid, the next valid replica
//   any other election   the leader if valid, the first valid replica
//   then                 with ELR, if ISR and ELR are empty: the last known leader, if it is alive
//   unclean election     any live replica: acknowledged records may be lost
//   else                 none: leader -1, the partition is offline until a valid replica returns
//
// The third and fourth are unclean: the leader is alone in the ISR, and "recovering". Without the
// ELR feature the ISR keeps its last member, because only the ISR shows who has the data.
//
// Note: notes/metadata_log.md
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "broker/core/controller/image.h"
#include "protocol/cluster_records.h"

namespace kafka {

// Ids that mean no particular directory (KIP-858); real ids are random.
inline constexpr Uuid migrating_directory{0, 0};   // from before directories had ids
inline constexpr Uuid unassigned_directory{0, 1};  // the broker chooses, and says so later
inline constexpr Uuid lost_directory{0, 2};        // offline; its real id is unknown
constexpr bool is_reserved_directory(const Uuid& id) {
  return id.high == 0 && id.low < 100;
}
// Reserved ids except the lost one are online; so is any id if the broker never named its own.
bool is_online(const Uuid& directory, const BrokerImage& broker);

enum class Election { Online, Preferred, Unclean };

// The target state of a partition. Unset fields do not change.
struct PartitionTarget {
  Election election = Election::Online;
  std::optional<std::vector<int32_t>> isr;
  std::optional<std::vector<int32_t>> replicas;
  std::optional<std::vector<int32_t>> removing_replicas;
  std::optional<std::vector<int32_t>> adding_replicas;
  std::optional<int8_t> leader_recovery_state;
  // This replica did not stop cleanly: unflushed records may be lost, so it is not eligible.
  std::optional<int32_t> unclean_replica;
  std::map<int32_t, Uuid> directories;  // by broker: where its replica really is
};

// The configuration of the cluster and the topic.
struct PartitionRules {
  // The broker is alive and the directory online.
  std::function<bool(int32_t broker_id, const Uuid& directory)> can_lead;
  std::function<Uuid(int32_t broker_id)> directory_of_new_replica;  // only for a reassignment
  bool elr_enabled = true;
  int32_t min_insync_replicas = 1;  // as configured, whatever the number of replicas
  int16_t metadata_version = 0;
};

std::optional<PartitionChangeRecord> change_partition(const Uuid& topic_id, int32_t partition_id,
                                                      const PartitionImage& partition,
                                                      PartitionTarget target,
                                                      const PartitionRules& rules);

// The partition as it will be after the record, for answers that are built before it is applied.
PartitionImage changed(const PartitionImage& partition, const PartitionChangeRecord& record);

}  // namespace kafka
