#include "broker/core/quota/rates.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "protocol/saturating.h"

namespace kafka {

namespace {

int32_t rounded_ms(double ms) {
  return static_cast<int32_t>(std::min<double>(std::round(ms), INT32_MAX));
}

}  // namespace

void SampledRate::record(double amount, int64_t now_ms, const QuotaWindow& window) {
  if (samples_.empty() || now_ms - samples_.back().began_ms >= window.sample_ms) {
    // One more than there are in the window: the oldest may begin before the window does.
    if (samples_.size() > static_cast<size_t>(window.samples)) {
      samples_.erase(samples_.begin());
    }
    samples_.push_back({.began_ms = now_ms});
  }
  samples_.back().last_ms = now_ms;
  samples_.back().amount += amount;
}

int32_t SampledRate::wait_ms(double limit, int64_t now_ms, const QuotaWindow& window) {
  drop_old_samples(now_ms, window);
  const auto elapsed_ms = static_cast<double>(measured_ms(now_ms, window));
  const double needed_ms = total() / limit * 1000;
  return needed_ms > elapsed_ms ? rounded_ms(needed_ms - elapsed_ms) : 0;
}

double SampledRate::rate_since_oldest(int64_t now_ms, const QuotaWindow& window) {
  drop_old_samples(now_ms, window);
  return total() * 1000 / static_cast<double>(std::max(since_oldest_ms(now_ms), window.sample_ms));
}

void SampledRate::drop_old_samples(int64_t now_ms, const QuotaWindow& window) {
  std::erase_if(samples_, [&](const Sample& sample) {
    return now_ms - sample.last_ms >= mul_sat(window.samples, window.sample_ms);
  });
}

double SampledRate::total() const {
  return std::accumulate(samples_.begin(), samples_.end(), 0.0,
                         [](double sum, const Sample& sample) { return sum + sample.amount; });
}

int64_t SampledRate::since_oldest_ms(int64_t now_ms) const {
  return samples_.empty() ? 0 : now_ms - samples_.front().began_ms;
}

int64_t SampledRate::measured_ms(int64_t now_ms, const QuotaWindow& window) const {
  const int64_t elapsed_ms = since_oldest_ms(now_ms);
  const int64_t missing = window.samples - 1 - elapsed_ms / window.sample_ms;
  const int64_t missing_ms = mul_sat(std::max<int64_t>(0, missing), window.sample_ms);
  return std::max<int64_t>(1, add_sat(elapsed_ms, missing_ms));
}

void TokenBucket::take(double tokens, double limit, int64_t now_ms, const QuotaWindow& window) {
  refill(limit, now_ms, window);
  *tokens_ -= tokens;
}

int32_t TokenBucket::wait_ms(double limit, int64_t now_ms, const QuotaWindow& window) {
  refill(limit, now_ms, window);
  return *tokens_ < 0 ? rounded_ms(-*tokens_ / limit * 1000) : 0;
}

void TokenBucket::refill(double limit, int64_t now_ms, const QuotaWindow& window) {
  const double full =
      limit * static_cast<double>(window.samples) * static_cast<double>(window.sample_ms) / 1000;
  const double added = limit * static_cast<double>(now_ms - refilled_ms_) / 1000;
  tokens_ = tokens_ ? std::min(full, *tokens_ + added) : full;
  refilled_ms_ = now_ms;
}

}  // namespace kafka
