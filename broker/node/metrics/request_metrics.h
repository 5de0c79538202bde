// RequestMetrics: how many requests of each API a node has answered, with which errors, and how fast.
//
// A request counts when it ends. Its time runs from its dispatch until its answer is encoded.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/core/reply_to.h"
#include "broker/node/metrics/exposition.h"

namespace kafka {

class RequestMetrics {
 public:
  // The quantiles are those of an API's latest requests. Apache Kafka keeps as many samples.
  static constexpr size_t samples_max = 1028;

  explicit RequestMetrics(std::function<int64_t()> clock_us) : clock_us_(std::move(clock_us)) {}

  void begin(const ReplyTo& request);
  // A Fetch counts as FetchConsumer, or after this call as FetchFollower; and as Fetch, too.
  void note_follower(const ReplyTo& fetch);
  // A quota makes the client of this request wait. If there are several calls, the longest counts.
  void note_throttle(const ReplyTo& request, int32_t throttle_time_ms);
  // For a request that has not begun, such as a login, both do nothing.
  void count_errors(const ReplyTo& request, std::span<const int16_t> error_codes);
  void end(const ReplyTo& request);
  // They will get no answer.
  void drop(const ReplyTo& request);
  void drop_connection(uint64_t connection_id);

  void expose(Exposition& page) const;

 private:
  struct Open {
    int64_t began_us = 0;
    bool of_follower = false;
    int32_t throttle_time_ms = 0;
  };
  struct Summary {
    std::vector<double> latest_ms;  // a ring
    size_t count = 0;
    double sum_ms = 0;

    void add(double sample_ms);
    void expose(std::string_view request, MetricFamily& family) const;
  };
  struct Api {
    std::map<int16_t, int64_t> requests;  // by version
    std::map<int16_t, int64_t> errors;    // by code
    Summary total_time;
    Summary throttle_time;
  };

  std::function<int64_t()> clock_us_;
  std::map<std::pair<uint64_t, uint64_t>, Open> open_;  // by connection and sequence
  std::map<std::string_view, Api> apis_;                // the names are constants
};

}  // namespace kafka
