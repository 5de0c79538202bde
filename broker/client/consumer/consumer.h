// Consumer: reads topics, as Java's KafkaConsumer does with the same properties.
//
//   Metadata --> GroupWorker (membership, offsets) --> one Fetcher for each broker --> poll()
//
// One thread calls its functions. Records count as processed, and may be committed, once that
// thread calls poll() again or close().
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
  // Runs inside of poll() and close(). `assigned` is false for revoked and lost partitions.
  using OnRebalance = std::function<void(bool assigned, const PartitionSet& partitions)>;

  Consumer(ConsumerConfig config, ConsumerSubscription subscription, OnRebalance on_rebalance = {});
  Consumer(const Consumer&) = delete;
  Consumer& operator=(const Consumer&) = delete;
  ~Consumer();

  // Records of one partition, valid until the next call; none if none arrive within a moment.
  // At most `records_max` and max.poll.records. An error is one that a retry does not mend.
  [[nodiscard]] ToolResult<std::span<const ConsumedRecord>> poll(int64_t records_max);
  // The last poll()'s records from this one on were not processed. Only close() may follow.
  void give_back(const ConsumedRecord& record);

  // Commits the offset after this record, and waits for the answer.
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
  std::map<int32_t, std::unique_ptr<Fetcher>> fetchers_;  // by broker id
  GroupWorker group_;
  std::shared_ptr<FetchedRecords> returned_;  // what the last poll() points into
};

}  // namespace kafka
