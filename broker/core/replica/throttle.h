// Throttled replication: a reassignment must not starve the clients.
//
// The topic lists the throttled replicas (leader. and follower.replication.throttled.replicas:
// "partition:broker" pairs, or * for all). The broker sets the rate (leader. and
// follower.replication.throttled.rate, bytes per second). While the measured rate
// exceeds it, a throttled partition is left out: of the leader's answers, or of the follower's
// fetches. In-sync replicas are never throttled: they would only drop out of the ISR.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/core/quota/rates.h"

namespace kafka {

// The partitions of a topic whose replica on one broker is throttled.
class ThrottledReplicas {
 public:
  // Parses the topic's configuration. Skips entries of other brokers, and malformed ones:
  // the controller has already checked the value.
  static ThrottledReplicas parse(std::string_view text, int32_t broker_id);

  bool contains(int32_t partition) const;
  bool empty() const { return !all_ && partitions_.empty(); }

 private:
  bool all_ = false;
  std::vector<int32_t> partitions_;  // sorted
};

// A limit on a rate, measured over replication.quota.window.*. A first burst may take one sample's share.
class ReplicationQuota {
 public:
  static constexpr int64_t unlimited = INT64_MAX;

  void set_rate(int64_t bytes_per_second, const QuotaWindow& window = {}) {
    limit_ = bytes_per_second;
    window_ = window;
  }
  void record(int64_t bytes, int64_t now_ms);
  bool exceeded(int64_t now_ms);

 private:
  int64_t limit_ = unlimited;
  QuotaWindow window_;
  SampledRate rate_;
};

}  // namespace kafka
