// Producer: sends records to one topic, as Java's KafkaProducer does with the same properties.
//
//   the tool --send()--> Accumulator --> one Sender for each leader --> on_delivery
//
// Only one thread may call the producer. `on_delivery` runs once for each record, on any thread,
// but never concurrently. When flush() returns, the callbacks for all earlier records have
// returned.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "broker/client/coordinator_channel.h"
#include "broker/client/producer/sender.h"

namespace kafka {

class Producer {
 public:
  Producer(ProducerConfig config, std::string topic, OnDelivery on_delivery);
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;
  ~Producer();

  // Queues a record. It waits up to max.block.ms for the topic's metadata and for room in
  // buffer.memory. A stop signal ends the wait for metadata. Returns false if the record failed at
  // once.
  bool send(ProducerRecord record);
  // Waits until every record is delivered or given up.
  void flush();

  // With a transactional.id, call this once before the first send(). A send() begins a transaction.
  [[nodiscard]] ToolResult<> init_transactions();
  // Commits the transaction. If a record has failed, it aborts instead and returns that error.
  [[nodiscard]] ToolResult<> commit_transaction();

 private:
  using Lock = std::unique_lock<std::mutex>;

  void update_leaders(const ToolResult<ClusterView>& view);
  void expire_batches();
  [[nodiscard]] ToolResult<int32_t> admit(const ProducerRecord& record, Lock& lock);
  [[nodiscard]] ToolResult<> wait_for_topic(int64_t deadline_ms, Lock& lock);
  [[nodiscard]] ToolResult<> wait_for_room(int64_t bytes, int64_t deadline_ms, Lock& lock);
  [[nodiscard]] ToolResult<> add_to_transaction(int32_t partition);
  [[nodiscard]] ToolResult<> ask_until_done(const std::function<ToolResult<>()>& attempt);

  ProducerState state_;
  Worker expiry_;
  CoordinatorChannel coordinator_;  // Only the tool's thread uses this channel.
  ProducerIdAndEpoch identity_;
  std::set<int32_t> in_transaction_;
  bool watches_topic_ = false;
  bool warned_of_wait_ = false;
};

// Fails if transactional.id is set. Tools that do not support transactions call this.
[[nodiscard]] ToolResult<> refuse_transactions(const ProducerConfig& config);

}  // namespace kafka
