// Situations: rare states of a cluster that the rules can only judge if a run reaches them.
//
// The checker and the fault injector see them from outside, and call World::reach(). A long run
// fails if none of its seeds reaches one, and a regression test asserts that its run did.
#pragma once

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace kafka::sim {

enum class Situation : uint8_t {
  HourWithoutQuorum,
  ResignationDuringVoterChange,
  VoterChangeAndResignationInOneStep,
  VoterChangeReplaced,
  RemovedLeaderResigns,
  MetadataTruncated,
  SnapshotInstalled,
  MetadataVersionUpgraded,
  MetadataVersionDowngraded,
  KraftVersionUpgraded,
  ReplacedBrokerWakesUp,
  ReplacedBrokerSeesSuccessor,
  SmallIsrMemberUnregistered,
  ControllerStopsWhileBrokerIsFenced,
  EligibleReplicaElected,
  CompactedReplicaMoved,
  CompactionEndsDuringCleaning,
  FollowerMissesTombstoneOrMarker,
  GroupsLoadBelowMinIsr,
  MinIsrLoweredForWaitingRecords,
  AbandonedRequestAnswered,
  HeartbeatsRefusedForASession,
  GroupUpgraded,
  GroupDowngraded,
  ConsumerMeetsArbitraryAssignment,
  ShareOffsetsAlteredConcurrently,
  GroupDeleted,
  TombstonesExceedOneBatch,
  CoordinatorLoadsOffsetsOfDeletedTopic,
  GroupsLoadAboveLimit,
  GroupLimitRefuses,
  TransactionLimitRefuses,
  ShareLimitRefuses,
  CleanupWithoutCleaner,
  ReplicaTruncated,
};

inline constexpr auto situation_names = std::to_array<std::string_view>({
    "a controller waits an hour for its peers",
    "a metadata leader resigns during a change of voters",
    "a metadata leader changes the voters and resigns in one step",
    "the next leader replaces a resigned leader's change of voters",
    "a metadata leader resigns because it was removed",
    "a node truncates its metadata log",
    "a node installs a snapshot",
    "metadata.version is upgraded",
    "metadata.version is downgraded",
    "kraft.version is upgraded",
    "a replaced broker wakes up",
    "a replaced broker reads its successor's registration",
    "a member of a small ISR is unregistered",
    "the active controller stops while a running broker is fenced",
    "an eligible leader replica is elected",
    "a compacted replica has taken over five seconds to move to another directory",
    "compaction is turned off during a cleaning",
    "a follower misses a tombstone or a marker",
    "a group coordinator loads uncommitted records below min.insync.replicas",
    "min.insync.replicas is lowered while records wait for it",
    "a request is answered after its client has given up",
    "a coordinator that cannot write refuses a member's heartbeats for a whole session",
    "a classic group with members becomes a consumer group",
    "a consumer group becomes a classic group",
    "a consumer asks to upgrade a classic group with an arbitrary assignment",
    "three administrators alter a share group's offsets at the same time",
    "an administrator deletes a group",
    "the tombstones of a topic's offsets exceed message.max.bytes",
    "a group coordinator loads offsets of a deleted topic",
    "a group coordinator loads a second partition, and has more than its limit",
    "a group coordinator refuses a request at its limit",
    "a transaction coordinator refuses a request at its limit",
    "a share coordinator refuses a request at its limit",
    "kraftlab-cleanup asks for a compacted topic while the cleaner is off",
    "a replica truncates its log",
});
static_assert(situation_names.size() == static_cast<size_t>(Situation::ReplicaTruncated) + 1);

class Situations {
 public:
  void add(Situation situation) { reached_.set(static_cast<size_t>(situation)); }
  bool contains(Situation situation) const { return reached_.test(static_cast<size_t>(situation)); }

 private:
  std::bitset<situation_names.size()> reached_;
};

inline std::string_view describe(Situation situation) {
  return situation_names.at(static_cast<size_t>(situation));
}

}  // namespace kafka::sim
