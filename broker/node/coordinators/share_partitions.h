// SharePartitions: the share partitions that this broker leads (core/share/share_partition.h), with
// their sessions. It reads their state from the share coordinators, writes their changes back, lets
// their locks expire, and sends their dead letters.
//
// A share partition is loaded by its first fetch. It is dropped when the partition's leader changes, when
// its coordinator fences this broker, and when the group's last session here and its writes have ended.
// The last of these lets an administrator's new start offset take effect.
//
// Fetches that wait are tried again through the purgatory key of the partition.
// Apache Kafka: SharePartitionManager. Thread: the core thread. Note: notes/share_groups.md
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "broker/core/share/delivery.h"
#include "broker/core/share/sessions.h"
#include "broker/core/share/state_messages.h"
#include "broker/node/node.h"
#include "broker/node/replication/partition_listener.h"

namespace kafka {

class SharePartitions : public PartitionListener {
 public:
  using Done = std::function<void(const Result<>&)>;

  SharePartitions(Node& node, const DeliverySettings& defaults, size_t sessions_max)
      : node_(node), defaults_(defaults), sessions_(sessions_max) {}

  DeliverySettings settings_of(const std::string& group_id) const {
    return defaults_.of_group(node_.image(), group_id);
  }
  ShareSessions& sessions() { return sessions_; }
  // Releases the records of members whose sessions have ended. Call it after changing sessions().
  void release_closed();

  // Null while its state is being read. If that fails, one caller gets the error, and the next one
  // begins again. This broker must lead the partition.
  Result<const SharePartition*> load(const std::string& group_id, Partition& partition);
  // deliver() for a loaded share partition.
  Result<Bytes> fetch(const std::string& group_id, Partition& partition, Acquisition& acquisition,
                      DeliveryBudget& budget, const DeliverySettings& settings);
  // `done` runs once the share coordinator has stored the change, or now with an error.
  void acknowledge(const ShareMemberKey& member, const TopicIdPartition& partition,
                   std::span<const Acknowledgement> ranges, Done done);

  void on_role(Partition& partition) override;
  void on_removed(std::string_view topic, int32_t partition) override;
  void on_topics_deleted(const std::vector<DeletedTopicId>& topics) override;
  void on_moved(Partition&) override {}
  void on_marker(Partition&, int64_t, int64_t, bool) override {}

 private:
  struct Entry {
    ShareKey key;
    int32_t leader_epoch = no_epoch;
    int32_t state_epoch = 0;
    Result<std::optional<SharePartition>> share = {};  // nullopt: loading
    bool knows_start = true;  // false: its coordinator has no start offset yet
    bool is_writing = false;
    bool is_dropped = false;
    std::vector<DeadLetter> letters = {};  // The dead letters that are being written.
    std::vector<Done> waiting = {};  // for the next write
    TimerId timer = 0;
    int64_t timer_ms = no_deadline;

    SharePartition* loaded() { return share && *share ? &**share : nullptr; }
  };
  using EntryPtr = std::shared_ptr<Entry>;

  void on_read(const EntryPtr& entry, const Result<ReadShareState::Answer>& answer);
  void look_after(const EntryPtr& entry);
  void write(const EntryPtr& entry);
  void begin_dead_letters(const EntryPtr& entry);
  void send_dead_letters(const EntryPtr& entry, int64_t pause_ms, int attempt);
  void on_dead_letters(const EntryPtr& entry, int attempt, size_t count, const Result<>& outcome);
  void arm(const EntryPtr& entry);
  void drop(EntryPtr entry, const Error& why);
  void drop_all_of(const TopicIdPartition& first, int32_t last_index);
  void wake_fetches(const Entry& entry);

  Node& node_;
  DeliverySettings defaults_;
  ShareSessions sessions_;
  std::map<ShareKey, EntryPtr> entries_;
  std::map<std::pair<TopicIdPartition, std::string>, EntryPtr> by_partition_;
};

}  // namespace kafka
