// TopicMetrics: what is written to each topic and read from it, and the sums of all topics.
//
// Callers name only topics that have a replica here, so clients cannot add series.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "broker/node/metrics/exposition.h"
#include "protocol/error.h"

namespace kafka {

struct FetchResponse;

class TopicMetrics {
 public:
  // Call these once for each partition of a request.
  void count_produce(const std::string& topic, size_t bytes, int64_t records);
  void count_refused_produce(const std::string& topic, size_t bytes, ErrorCode error);
  void count_fetch(const std::string& topic, size_t bytes, ErrorCode error, bool of_follower);

  void count_replicated(const FetchResponse& from_leader);

  // Removes a deleted topic's counters. The totals of all topics do not decrease.
  void forget(const std::string& topic) { by_topic_.erase(topic); }

  void expose(Exposition& page) const;

 private:
  struct Counts {
    int64_t messages_in = 0;
    int64_t bytes_in = 0;
    int64_t bytes_out = 0;
    int64_t bytes_rejected = 0;
    int64_t produces = 0;
    int64_t failed_produces = 0;
    int64_t fetches = 0;
    int64_t failed_fetches = 0;
  };

  void add(const std::string& topic, int64_t Counts::* counter, int64_t amount = 1);

  Counts all_;
  std::map<std::string, Counts> by_topic_;
  int64_t replication_bytes_in_ = 0;
  int64_t replication_bytes_out_ = 0;
};

}  // namespace kafka
