// Checker: the rules that hold inside of the cluster, looked at after every event of a node.
//
//   nodes       an idle node does not keep waking up; its metadata log stays bounded
//   metadata    one leader per epoch; a leader has everything that was committed; the high
//               watermark is within the log and never goes back; two nodes whose images are at the
//               same offset have the same image; what is committed is on the disks of a majority;
//               a leader counts only what a voter has of the leader's own log; a broker shuts down
//               because it was asked to; who leaves a small ISR stays eligible to lead
//   partitions  one leader per epoch; a leader of the newest epoch has everything committed; what
//               is committed never changes, on no replica; the high watermark is within the log, a
//               follower's not above what a leader has committed, and it waits while the ISR is
//               smaller than min.insync.replicas; a replica does not give up what is committed;
//               who joins the ISR has reached the leader's epoch and has all that is committed; the
//               leader counts with the whole ISR, and nobody in it is fenced or shutting down; epochs
//               never go back; a leader does not keep who lags in the ISR; a producer's sequences have
//               no gaps; the copy of a replica that moves has the replica's batches; the whole ISR
//               has what a leader commits; a follower that is proposed for the ISR has just fetched
//   compaction  a committed read of each replica gives each key's true value; a log loses no
//               records after compaction was turned off, or while the cleaner is off
//   groups      a coordinator removes no member that sends heartbeats, and no offset that nobody has
//               deleted; an offset names its topic's id, and does not outlive that topic
//   progress    with enough replicas in sync, the high watermark reaches their smallest log end; a
//               group coordinator answers reads, also below min.insync.replicas
//   clients     what acks=all acknowledged, what a consumer was given, and an offset whose commit
//               was acknowledged, is committed
//
// "Committed" is what lay below the high watermark of a partition's leader once: the checker keeps
// the batches (offsets, epoch and checksum) of each partition as the truth.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/group/records.h"
#include "broker/core/raft/raft.h"
#include "tests/sim/cluster.h"
#include "tests/sim/history.h"
#include "tests/sim/keyed_history.h"
#include "tests/sim/session_history.h"
#include "tests/sim/transaction_checker.h"

namespace kafka {
class BatchView;
class Log;
class MetadataImage;
class Partition;
struct PartitionImage;
}  // namespace kafka

namespace kafka::sim {

class Checker {
 public:
  explicit Checker(World& world) : world_(world) {}
  void watch(Cluster& cluster) { cluster_ = &cluster; }

  void after_event(SimMachine& machine);

  std::function<void(const BatchView&)> on_share_state;  // each committed batch of its topic
  std::function<void(const BatchView&)> on_dead_letters;  // the same

  // A client was told so.
  void on_acknowledged(const PartitionId& partition, int64_t offset) const;
  void on_read(const PartitionId& partition, int64_t offset) const;
  void on_offset_committed(const std::string& group, const std::string& topic, int32_t partition,
                           int64_t offset) const;

  SessionHistory& sessions() { return sessions_; }
  // An administrator is about to delete these groups with their offsets.
  void expect_deletion(const std::set<std::string>& groups) { deleted_groups_ = groups; }

  // When all is calm: every coordinator is what a replay of its log gives.
  void check_coordinators(Cluster& cluster) const;
  // Whether every offset that a coordinator has belongs to a topic that exists.
  bool do_offsets_have_topics(std::string& why) const;

  // Of the newest epoch in which somebody led it; -1: nobody did.
  int32_t last_leader_of(const TopicIdPartition& partition) const;
  int32_t last_epoch_of(const TopicIdPartition& led) const {
    return truths_.at(led).leaders.rbegin()->first;
  }
  const TransactionChecker& transactions() const { return transactions_; }
  int64_t committed_metadata() const { return metadata_committed_; }  // its end offset
  int64_t committed_batches() const { return committed_batches_; }

 private:
  struct BatchId {
    int64_t base = 0;
    int64_t last = 0;
    int32_t epoch = 0;
    uint32_t crc = 0;
    friend bool operator==(const BatchId&, const BatchId&) = default;
  };
  static BatchId id_of(const BatchView& batch);
  struct Truth {
    std::vector<BatchId> batches;
    KeyedHistory keyed;  // if it may be compacted
    // By producer id and epoch.
    std::map<std::pair<int64_t, int16_t>, int32_t> last_sequences;
    int64_t end = 0;
    int32_t epoch = -1;                  // the newest that committed something
    std::map<int32_t, int32_t> leaders;  // by epoch
  };
  // Something that must not stay true for long. A node that was paused gets its time again.
  class Condition {
   public:
    bool lasts(bool holds, int64_t now_us, int64_t for_us);

   private:
    int64_t looked_us_ = 0;
    int64_t since_us_ = -1;
  };
  // A log that may be compacted, after its node's last event.
  struct SeenLog {
    const Log* log = nullptr;  // another one after a move
    int64_t end = 0;
    int64_t bytes = 0;
    uint32_t truncations = 0;
    bool compacts = false;
    bool is_cleaned = false;  // right now
    int64_t still_us = 0;     // when it was last seen without a move
  };
  // What was seen of a replica in its present life.
  struct Seen {
    Life life = nobody;
    int32_t leading_epoch = -1;
    int64_t high_watermark = 0;
    std::pair<int32_t, int32_t> epochs{-1, -1};  // leader's and partition's
    bool proposes = false;                       // an ISR, as leader
    std::vector<BatchId> batches;                // of its log
    int64_t copy_end = no_offset;                // of its future replica, while it moves
    int64_t log_end = 0;
    size_t needed_in_sync = 0;
    std::vector<int32_t> isr;
    bool waited_for_a_candidate = false;  // of the ISR, since the last append
    int32_t answering_epoch = -1;         // in which its group coordinator has answered
    SeenLog compacted;
    Condition keeps_a_laggard;
    Condition could_commit;
    Condition refuses_reads;
  };
  // A second or more of a process.
  struct Period {
    int64_t since_us = 0;
    int64_t inputs_before = 0;
    int64_t events = 0;
    int64_t last_event_us = -1;
    int64_t last_inputs = 0;
    int64_t follow_ups = 0;  // further events at that time, without an input
  };
  // A node's quorum state after its last event.
  struct SeenQuorum {
    int32_t leading_epoch = -1;
    int64_t end_offset = -1;
    // The record of the voters that was not committed when this node resigned.
    std::optional<OffsetAndEpoch> open_change;
  };
  struct SeenSnapshots {
    int64_t newest_end = -1;
    int changes = -1;         // of the newest one, in this life
    int periods_overdue = 0;  // in a row
  };
  struct SeenNode {
    Life life = nobody;
    int64_t raft_high_watermark = -1;
    int64_t image_offset = -1;
    int64_t synced = -1;  // of its metadata log
    VoterSet voters;      // before its last event, which may have changed them
    Period period;
    SeenQuorum quorum;
    SeenSnapshots snapshots;
    bool knows_successor = false;  // of a replaced broker
  };

  // Of a partition, as the controllers have it.
  struct InSync {
    std::vector<int32_t> isr;
    int32_t leader_epoch = -1;
    int32_t partition_epoch = -1;
    std::map<int32_t, int64_t> broker_epochs;  // of the members of the ISR
    std::vector<int32_t> eligible;
    bool has_elr = false;  // the feature
  };

  // checker_nodes.cc
  void check_node(SimMachine& machine, SeenNode& seen);
  static void check_metadata_size(const SimMachine& machine, SeenSnapshots& seen);
  void note_quorum(const Raft& raft, SeenQuorum& seen);
  void note_versions(const MetadataImage& image);

  void check_raft(SimMachine& machine, SeenNode& seen);
  void check_voters(const SimMachine& leader) const;
  bool is_synced_on_a_majority(const VoterSet& voters, int64_t offset) const;
  void check_image(SimMachine& machine, SeenNode& seen);
  SimMachine* process_of(const MetadataImage& image, int32_t id);
  void check_brokers(const MetadataImage& image);
  void check_partition_image(const MetadataImage& image, const std::string& topic, int32_t index);
  void check_counted(const SimMachine& machine, const Partition& leader);
  void check_joined(const MetadataImage& image, const TopicIdPartition& key,
                    const PartitionImage& partition);
  void check_eligible(const MetadataImage& image, const TopicIdPartition& key,
                      const PartitionImage& partition, const InSync& before);
  void check_partition(SimMachine& machine, Partition& partition);
  void check_high_watermark(SimMachine& machine, Partition& partition, Seen& seen);
  void check_epochs(SimMachine& machine, Partition& partition, Seen& seen);
  void check_log(SimMachine& machine, Partition& partition, Seen& seen);
  void check_copy(SimMachine& machine, Partition& partition, Seen& seen) const;
  void check_proposal(SimMachine& machine, Partition& leader);
  void check_leader(SimMachine& machine, Partition& partition, Truth& truth, Seen& seen);
  void check_replicated(const SimMachine& machine, const Partition& leader) const;
  void commit(SimMachine& machine, Partition& partition, Truth& truth);
  void check_sequence(SimMachine& machine, Partition& leader, const BatchView& batch,
                      Truth& truth) const;
  void compare(SimMachine& machine, Partition& partition, const Truth& truth, int64_t from,
               int64_t to) const;
  // checker_groups.cc
  void note_offsets(const BatchView& batch);
  void check_group_records(SimMachine& machine, Partition& leader, const Bytes& appended);
  void check_offset_record(SimMachine& machine, Partition& leader, const BatchView& batch,
                           const OffsetRecord& record) const;
  void note_refusals(Node& broker);
  void note_loaded_groups(SimMachine& machine, const Partition& leader);
  // checker_progress.cc
  static size_t needed_in_sync(const Partition& partition);
  void check_laggards(SimMachine& machine, Partition& partition, Seen& seen);
  void check_commits(SimMachine& machine, Partition& partition, Seen& seen);
  void check_group_reads(SimMachine& machine, Partition& partition, Seen& seen);
  // checker_compaction.cc
  static bool may_be_compacted(const Partition& partition);
  void check_compacted(SimMachine& machine, Partition& partition, SeenLog& seen);
  void check_values(SimMachine& machine, Partition& partition, const Truth& truth) const;
  void compare_compacted(SimMachine& machine, Partition& partition, const Truth& truth,
                         int64_t from, int64_t to) const;
  [[noreturn]] void broken(std::string rule, const SimMachine& machine, const Partition& partition,
                           const std::string& what) const;

  World& world_;
  Cluster* cluster_ = nullptr;
  std::map<int32_t, int32_t> metadata_leaders_;  // by epoch
  int64_t metadata_committed_ = -1;
  std::map<int64_t, uint64_t> images_;  // digests by offset
  int64_t newest_image_ = -1;
  std::map<TopicIdPartition, InSync> in_sync_;  // of the newest image
  int16_t metadata_level_ = 0;                  // the same
  int16_t kraft_level_ = 0;
  bool ran_without_elr_ = false;
  std::map<Machine, SeenNode> nodes_;
  std::map<TopicIdPartition, Truth> truths_;
  std::map<std::pair<Machine, TopicIdPartition>, Seen> seen_;
  // Of group, topic and partition: what the log of the offsets has ever held.
  std::map<std::tuple<std::string, std::string, int32_t>, std::set<int64_t>> offsets_;
  std::set<std::string> deleted_groups_;
  SessionHistory sessions_{world_};
  TransactionChecker transactions_;
  int64_t committed_batches_ = 0;
};

}  // namespace kafka::sim
