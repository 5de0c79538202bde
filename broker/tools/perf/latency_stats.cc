#include "broker/tools/perf/latency_stats.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace kafka {

namespace {

constexpr int64_t samples_max = 500'000;
constexpr double bytes_per_mb = 1024.0 * 1024.0;

}  // namespace

void LatencyStats::Sums::add(int64_t latency, int64_t size) {
  count += 1;
  bytes += size;
  latency_ms += latency;
  latency_ms_max = std::max(latency_ms_max, latency);
}

double LatencyStats::Sums::per_second(double amount, int64_t now_ms) const {
  return 1000.0 * amount / static_cast<double>(std::max<int64_t>(now_ms - start_ms, 1));
}

double LatencyStats::Sums::average_ms() const {
  return count == 0 ? 0 : static_cast<double>(latency_ms) / static_cast<double>(count);
}

LatencyStats::LatencyStats(int64_t records_expected, int64_t interval_ms, int64_t now_ms)
    : interval_ms_(interval_ms),
      sampling_(std::max<int64_t>(records_expected / samples_max, 1)),
      all_{.start_ms = now_ms},
      interval_{.start_ms = now_ms} {}

std::string LatencyStats::record(int64_t latency_ms, int64_t bytes, int64_t now_ms) {
  if (all_.count % sampling_ == 0) {
    latencies_ms_.push_back(latency_ms);
  }
  all_.add(latency_ms, bytes);
  interval_.add(latency_ms, bytes);
  if (now_ms - interval_.start_ms < interval_ms_) {
    return {};
  }
  const Sums over = std::exchange(interval_, {.start_ms = now_ms});
  return fmt::format(
      "{} records sent, {:.1f} records/sec ({:.2f} MB/sec), {:.1f} ms avg latency, {:.1f} ms max "
      "latency.\n",
      over.count, over.per_second(static_cast<double>(over.count), now_ms),
      over.per_second(static_cast<double>(over.bytes) / bytes_per_mb, now_ms), over.average_ms(),
      static_cast<double>(over.latency_ms_max));
}

std::string LatencyStats::total(std::string_view kind, int64_t now_ms) const {
  std::vector<int64_t> sorted = latencies_ms_;
  std::ranges::sort(sorted);
  const auto percentile = [&](double part) {
    const auto index = static_cast<size_t>(part * static_cast<double>(sorted.size()));
    return sorted.empty() ? 0 : sorted[index];
  };
  return fmt::format(
      "{}{} records sent, {:f} records/sec ({:.2f} MB/sec), {:.2f} ms avg latency, {:.2f} ms max "
      "latency, {} ms 50th, {} ms 95th, {} ms 99th, {} ms 99.9th.\n",
      all_.count, kind, all_.per_second(static_cast<double>(all_.count), now_ms),
      all_.per_second(static_cast<double>(all_.bytes) / bytes_per_mb, now_ms), all_.average_ms(),
      static_cast<double>(all_.latency_ms_max), percentile(0.5), percentile(0.95), percentile(0.99),
      percentile(0.999));
}

}  // namespace kafka
