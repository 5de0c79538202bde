// Exposition: a page in Prometheus' text format, version 0.0.4.
#pragma once

#include <deque>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

namespace kafka {

using MetricLabels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

// MetricFamily: all samples of one metric name.
class MetricFamily {
 public:
  MetricFamily(std::string_view name, std::string_view type, std::string_view help);

  // Adds a sample. `suffix` is for a summary's _count and _sum.
  void add(auto value, MetricLabels labels = {}, std::string_view suffix = {}) {
    add_sample(static_cast<double>(value), labels, suffix);
  }

 private:
  friend class Exposition;

  void add_sample(double value, MetricLabels labels, std::string_view suffix);

  std::string name_;
  std::string head_;
  std::string samples_;
};

// A MetricFamily that this class returns is valid as long as the Exposition.
class Exposition {
 public:
  static constexpr std::string_view content_type = "text/plain; version=0.0.4; charset=utf-8";

  MetricFamily& counter(std::string_view name, std::string_view help) {
    return families_.emplace_back(name, "counter", help);
  }
  MetricFamily& gauge(std::string_view name, std::string_view help) {
    return families_.emplace_back(name, "gauge", help);
  }
  MetricFamily& summary(std::string_view name, std::string_view help) {
    return families_.emplace_back(name, "summary", help);
  }
  // Adds a gauge whose customary name ends in _count, a suffix that Prometheus reserves for
  // summaries.
  MetricFamily& untyped(std::string_view name, std::string_view help) {
    return families_.emplace_back(name, "untyped", help);
  }

  // Returns the page. Families without samples are left out.
  std::string text() const;

 private:
  std::deque<MetricFamily> families_;
};

}  // namespace kafka
