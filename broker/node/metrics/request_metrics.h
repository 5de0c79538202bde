// RequestMetrics: how many requests of each API a node has answered, with which errors, and how fast.
//
// A request counts when it ends. Its time runs from its dispatch until its response is encoded.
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
  // Quantiles are computed from this many of an API's latest requests, as in Apache Kafka.
  static constexpr size_t samples_max = 1028;

  explicit RequestMetrics(std::function<int64_t()> clock_us) : clock_us_(std::move(clock_us)) {}

  void begin(const ReplyTo& request);
  // Counts this Fetch as FetchFollower instead of FetchConsumer. Both kinds also count as Fetch.
  void note_follower(const ReplyTo& fetch);
  // Notes a throttle time that a quota imposed on this request. With several calls, the longest
  // counts.
  void note_throttle(const ReplyTo& request, int32_t throttle_time_ms);
  // These two ignore a request for which begin() was not called, such as a login.
  void count_errors(const ReplyTo& request, std::span<const int16_t> error_codes);
  void end(const ReplyTo& request);
  // These forget requests that will get no response.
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
    std::vector<double> latest_ms;  // A ring buffer of the latest samples_max samples.
    size_t count = 0;
    double sum_ms = 0;

    void add(double sample_ms);
    void expose(std::string_view request, MetricFamily& family) const;
  };
  struct Api {
    std::map<int16_t, int64_t> requests;  // The number of requests for each API version.
    std::map<int16_t, int64_t> errors;    // The count of each error code.
    Summary total_time;
    Summary throttle_time;
  };

  std::function<int64_t()> clock_us_;
  // The unfinished requests, by connection id and sequence number.
  std::map<std::pair<uint64_t, uint64_t>, Open> open_;
  std::map<std::string_view, Api> apis_;  // The keys are API names with static lifetime.
};

}  // namespace kafka
