// ReplicaTable: all partitions that have a replica on this broker.
//
// It finds them by topic id, which a deleted and recreated topic does not share, and by name, which
// Fetch and Produce use up to v12. All partitions of a topic share one configuration, so that
// 10,000 partitions need little memory.
//
// A pointer to a Partition is valid until its topic is removed. The table opens no logs:
// the caller of add passes the log.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/core/replica/partition.h"

namespace kafka {

class ReplicaTable {
 public:
  explicit ReplicaTable(int32_t local_id) : context_(local_id) {}
  ReplicaTable(const ReplicaTable&) = delete;  // partitions refer to its context
  ReplicaTable& operator=(const ReplicaTable&) = delete;

  ReplicaContext& context() { return context_; }
  ReplicationQuota& leader_quota() { return leader_quota_; }
  ReplicationQuota& follower_quota() { return follower_quota_; }
  ReplicationQuota& directory_quota() { return directory_quota_; }  // between log directories

  // The topic's entry; creates it if it does not exist.
  TopicReplicas& topic(const Uuid& id, std::string_view name);
  TopicReplicas* find_topic(const Uuid& id);
  TopicReplicas* find_topic(std::string_view name);

  Partition* find(std::string_view topic, int32_t index);
  Partition* find(const Uuid& topic_id, int32_t index);

  Partition& add(TopicReplicas& topic, int32_t index, std::unique_ptr<Log> log,
                 int64_t high_watermark);
  // Removes a topic and all its partitions from the table.
  std::unique_ptr<TopicReplicas> remove(const Uuid& topic_id);
  // Removes one partition, because this broker no longer has a replica. Null if there was none.
  std::unique_ptr<Partition> remove(const Uuid& topic_id, int32_t index);

  // A partition whose waiting requests have to be checked; `readers`: consumers see the change.
  struct Moved {
    Partition* partition;
    bool readers;

    friend bool operator==(const Moved&, const Moved&) = default;
  };
  // Partitions that moved since the last call.
  std::vector<Moved> take_moved();
  bool any_moved() const { return !context_.moved.empty(); }
  // Partitions where a follower may have become ready for the ISR since the last call.
  std::vector<Partition*> take_isr_waiting();

  size_t size() const { return size_; }

  template <class Function>
  void for_each(Function&& function) {
    for (auto& [id, topic] : topics_) {
      for (const std::unique_ptr<Partition>& partition : topic->partitions) {
        if (partition) {
          function(*partition);
        }
      }
    }
  }

 private:
  void forget(const Partition* partition);

  ReplicaContext context_;  // before topics_: partitions refer to it
  ReplicationQuota leader_quota_;
  ReplicationQuota follower_quota_;
  ReplicationQuota directory_quota_;
  std::unordered_map<Uuid, std::unique_ptr<TopicReplicas>> topics_;
  std::unordered_map<std::string_view, TopicReplicas*> by_name_;  // keys are the topics' own names
  size_t size_ = 0;
};

}  // namespace kafka
