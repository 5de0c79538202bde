// Consumer: reads topics, as Java's KafkaConsumer does with the same properties.
//
//   Metadata --> GroupWorker (membership, offsets) --> one Fetcher for each broker --> poll()
//
// Only one thread may call the consumer. Records count as processed, and may be committed, once
// that thread calls poll() again or close().
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <span>

#include "broker/client/consumer/fetcher.h"
#include "broker/client/consumer/group_worker.h"

namespace kafka {

class Consumer {
 public:
  // The rebalance callback runs inside poll() and close(). `assigned` is false for revoked and lost
  // partitions.
  using OnRebalance = std::function<void(bool assigned, const PartitionSet& partitions)>;

  Consumer(ConsumerConfig config, ConsumerSubscription subscription, OnRebalance on_rebalance = {});
  Consumer(const Consumer&) = delete;
  Consumer& operator=(const Consumer&) = delete;
  ~Consumer();

  // Returns records of one partition, valid until the next call, or none after a short wait. Their
  // number is limited by `records_max` and max.poll.records. A returned error is not retriable.
  [[nodiscard]] ToolResult<std::span<const ConsumedRecord>> poll(int64_t records_max);
  // Marks `record` and the later records of the last poll() as unprocessed. Only close() may
  // follow.
  void give_back(const ConsumedRecord& record);

  // Commits the offset after this record, and waits for the response.
  [[nodiscard]] ToolResult<> commit_after(const ConsumedRecord& record);
  // Commits if enable.auto.commit is set, and leaves the group.
  void close();

 private:
  using Lock = std::unique_lock<std::mutex>;

  void update_view(const ToolResult<ClusterView>& view);
  void mark_processed();
  void deliver_events(Lock& lock);
  [[nodiscard]] std::span<const ConsumedRecord> take_records(size_t records_max);
  [[nodiscard]] std::span<const ConsumedRecord> take_from(AssignedPartition& partition,
                                                          size_t records_max);

  ConsumerState state_;
  OnRebalance on_rebalance_;
  std::map<int32_t, std::unique_ptr<Fetcher>> fetchers_;  // One fetcher for each broker id.
  GroupWorker group_;
  std::shared_ptr<FetchedRecords> returned_;  // Owns the records that the last poll() returned.
};

}  // namespace kafka
