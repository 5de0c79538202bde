// How quotas measure, as in Apache Kafka.
//
// SampledRate: what was used per second, over quota.window.num samples of
// quota.window.size.seconds. The last sample is the one being filled:
//
//      |  20  |   0  |  35  |  10  | ..7      rate = 72 / time since the first sample began
//      oldest                        now
//
// Samples that were never filled count as time without use. Without them, the first kilobyte of a new
// client would look like a flood. A client above its limit waits until the same bytes, over a longer
// time, are within the limit: 22 MB at a limit of 1 MB/s need 22 s, so after 10 s it waits 12 s.
//
// TokenBucket: for creating and deleting partitions, which comes in bursts (KIP-599). The bucket holds
// what the limit allows in all samples together. A client may take more than is left: the next one
// then waits until the bucket is back at zero.
//
// Pure: the caller passes the time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace kafka {

struct QuotaWindow {
  int32_t samples = 11;       // quota.window.num
  int64_t sample_ms = 1'000;  // quota.window.size.seconds

  static QuotaWindow of(int32_t samples, int32_t seconds) {
    return {.samples = samples, .sample_ms = seconds * int64_t{1000}};
  }
  // For waits that last one sample at most.
  int32_t wait_ms_max() const {
    return static_cast<int32_t>(std::min<int64_t>(sample_ms, INT32_MAX));
  }
};

class SampledRate {
 public:
  // A negative amount takes back what was not used after all.
  void record(double amount, int64_t now_ms, const QuotaWindow& window);

  // How long the client must pause until its rate is back at `limit` per second; 0: no pause.
  int32_t wait_ms(double limit, int64_t now_ms, const QuotaWindow& window);

  // The rate per second since the oldest sample began, over one sample at least. Samples that were
  // never filled do not count, so it allows a shorter burst than wait_ms() does.
  double rate_since_oldest(int64_t now_ms, const QuotaWindow& window);

 private:
  struct Sample {
    int64_t began_ms = 0;
    int64_t last_ms = 0;  // of its last record()
    double amount = 0;
  };

  void drop_old_samples(int64_t now_ms, const QuotaWindow& window);
  double total() const;
  int64_t since_oldest_ms(int64_t now_ms) const;
  int64_t measured_ms(int64_t now_ms, const QuotaWindow& window) const;

  std::vector<Sample> samples_;  // the oldest first
};

class TokenBucket {
 public:
  void take(double tokens, double limit, int64_t now_ms, const QuotaWindow& window);

  // How long until the bucket is no longer below zero; 0: it is not.
  int32_t wait_ms(double limit, int64_t now_ms, const QuotaWindow& window);

 private:
  void refill(double limit, int64_t now_ms, const QuotaWindow& window);

  std::optional<double> tokens_;  // nothing: full
  int64_t refilled_ms_ = 0;
};

}  // namespace kafka
