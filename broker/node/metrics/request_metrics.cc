#include "broker/node/metrics/request_metrics.h"

#include <algorithm>
#include <array>
#include <string>

#include "protocol/api_keys.h"
#include "protocol/error.h"

namespace kafka {

namespace {

// Existing dashboards select the quantiles by exactly these labels.
constexpr std::array<std::pair<std::string_view, double>, 6> request_time_quantiles = {
    {{"0.50", 0.5},
     {"0.75", 0.75},
     {"0.95", 0.95},
     {"0.98", 0.98},
     {"0.99", 0.99},
     {"0.999", 0.999}}};

}  // namespace

void RequestMetrics::begin(const ReplyTo& request) {
  open_[{request.connection_id, request.sequence}] = {.began_us = clock_us_()};
}

void RequestMetrics::note_follower(const ReplyTo& fetch) {
  if (const auto open = open_.find({fetch.connection_id, fetch.sequence}); open != open_.end()) {
    open->second.of_follower = true;
  }
}

void RequestMetrics::note_throttle(const ReplyTo& request, int32_t throttle_time_ms) {
  if (const auto open = open_.find({request.connection_id, request.sequence});
      open != open_.end()) {
    open->second.throttle_time_ms = std::max(open->second.throttle_time_ms, throttle_time_ms);
  }
}

void RequestMetrics::count_errors(const ReplyTo& request, std::span<const int16_t> error_codes) {
  if (!open_.contains({request.connection_id, request.sequence})) {
    return;
  }
  Api& api = apis_[name(static_cast<ApiKey>(request.api_key))];
  for (const int16_t code : error_codes) {
    ++api.errors[code];
  }
}

void RequestMetrics::end(const ReplyTo& request) {
  const auto open = open_.extract({request.connection_id, request.sequence});
  if (open.empty()) {
    return;
  }
  const double took_ms = static_cast<double>(clock_us_() - open.mapped().began_us) / 1000;
  const auto key = static_cast<ApiKey>(request.api_key);
  // Unknown versions count as 0. ApiVersions accepts any version, so a client could otherwise add
  // 65,536 series.
  const bool is_known = api_info(key).described.contains(request.api_version);
  const int16_t version = is_known ? request.api_version : int16_t{0};
  const auto count = [&](std::string_view api_name) {
    Api& api = apis_[api_name];
    ++api.requests[version];
    api.total_time.add(took_ms);
    api.throttle_time.add(open.mapped().throttle_time_ms);
  };
  count(name(key));
  if (key == ApiKey::Fetch) {
    count(open.mapped().of_follower ? "FetchFollower" : "FetchConsumer");
  }
}

void RequestMetrics::drop(const ReplyTo& request) {
  open_.erase({request.connection_id, request.sequence});
}

void RequestMetrics::drop_connection(uint64_t connection_id) {
  open_.erase(open_.lower_bound({connection_id, 0}),
              open_.upper_bound({connection_id, UINT64_MAX}));
}

void RequestMetrics::expose(Exposition& page) const {
  MetricFamily& requests =
      page.counter("kafka_network_requestmetrics_requests_total", "Requests that have ended.");
  MetricFamily& errors = page.counter("kafka_network_requestmetrics_errors_total",
                                      "Error codes in answers, NONE included.");
  MetricFamily& times = page.summary("kafka_network_requestmetrics_totaltimems",
                                     "Milliseconds from a request until its answer.");
  MetricFamily& throttles = page.summary("kafka_network_requestmetrics_throttletimems",
                                         "Milliseconds that a quota made a request's client wait.");
  for (const auto& [request, api] : apis_) {
    for (const auto& [version, count] : api.requests) {
      requests.add(count, {{"request", request}, {"version", std::to_string(version)}});
    }
    for (const auto& [code, count] : api.errors) {
      errors.add(count, {{"request", request}, {"error", name(static_cast<ErrorCode>(code))}});
    }
    api.total_time.expose(request, times);
    api.throttle_time.expose(request, throttles);
  }
}

void RequestMetrics::Summary::add(double sample_ms) {
  latest_ms.resize(std::min(count + 1, samples_max));
  latest_ms[count++ % samples_max] = sample_ms;
  sum_ms += sample_ms;
}

void RequestMetrics::Summary::expose(std::string_view request, MetricFamily& family) const {
  if (latest_ms.empty()) {
    return;
  }
  std::vector<double> sorted = latest_ms;
  std::ranges::sort(sorted);
  for (const auto& [label, quantile] : request_time_quantiles) {
    const auto rank = static_cast<size_t>(quantile * static_cast<double>(sorted.size()));
    family.add(sorted[rank], {{"request", request}, {"quantile", label}});
  }
  family.add(sum_ms, {{"request", request}}, "_sum");
  family.add(count, {{"request", request}}, "_count");
}

}  // namespace kafka
