// OrderConsumer: one consumer of the group experiment. It uses the tools' client, so it joins and
// auto-commits as Java's consumer does. It writes a receipt for each order that it processes, which
// lets any other client check the counts.
//
// Thread: any. It polls in a thread of its own.
#pragma once

#include <atomic>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "labs/console/cluster/experiment_clients.h"

namespace kraftlab::console {

class OrderConsumer {
 public:
  struct Plan {
    std::string name;
    std::string group;
    std::string topic;
    std::string receipts;  // The topic to which the receipts are written.
  };

  OrderConsumer(Plan plan, const ClusterAccess& cluster);

  // Commits, and leaves the group.
  void stop() { thread_.request_stop(); }
  // Closes its connections after the next order, without a commit or a LeaveGroup request. The
  // broker cannot tell this from kill -9.
  void kill() { is_killed_ = true; }
  void set_slow(bool is_slow) { is_slow_ = is_slow; }

  const Plan& plan() const { return plan_; }
  bool has_joined() const { return assigned_ms_ > 0; }
  bool is_running() const { return exited_ms_ == 0; }
  json state() const;

 private:
  struct OffsetRange {
    int32_t partition;
    int64_t from;
    int64_t to;  // The first offset after the range.
  };

  void run(const kafka::ConsumerConfig& reading, const kafka::ProducerConfig& writing,
           const std::stop_token& stop);
  // Returns the final state.
  const char* poll_until_exit(kafka::Consumer& consumer, kafka::Producer& receipts,
                              const std::stop_token& stop);
  void process(const kafka::ConsumedRecord& order, kafka::Producer& receipts);
  void report(const kafka::ToolError& error);

  const Plan plan_;
  std::atomic<bool> is_killed_ = false;
  std::atomic<bool> is_slow_ = false;
  std::atomic<int64_t> assigned_ms_ = 0;  // When the consumer's latest rebalance ended.
  std::atomic<int64_t> exited_ms_ = 0;

  mutable std::mutex mutex_;
  std::string state_ = "running";
  std::string problem_;
  std::vector<OffsetRange> processed_;

  std::jthread thread_;
};

}  // namespace kraftlab::console
