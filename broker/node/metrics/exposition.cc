#include "broker/node/metrics/exposition.h"

#include <fmt/format.h>

#include <functional>
#include <iterator>

#include "broker/base/printable.h"

namespace kafka {

namespace {

// Appends an escaped label value. Clients choose group ids, and one that is not UTF-8 would fail
// the whole scrape. The hash distinguishes values for which printable() returns the same text.
void append_label_value(std::string_view value, std::string& out) {
  const std::string shown = printable(value);
  for (const char character : shown) {
    if (character == '\\' || character == '"') {
      out += '\\';
    }
    out += character;
  }
  if (shown != value) {
    fmt::format_to(std::back_inserter(out), " #{:x}", std::hash<std::string_view>{}(value));
  }
}

}  // namespace

MetricFamily::MetricFamily(std::string_view name, std::string_view type, std::string_view help)
    : name_(name), head_(fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help, type)) {}

void MetricFamily::add_sample(double value, MetricLabels labels, std::string_view suffix) {
  samples_.append(name_).append(suffix);
  char separator = '{';
  for (const auto& [label, label_value] : labels) {
    samples_.append(1, std::exchange(separator, ',')).append(label).append("=\"");
    append_label_value(label_value, samples_);
    samples_ += '"';
  }
  fmt::format_to(std::back_inserter(samples_), "{} {}\n", labels.size() == 0 ? "" : "}", value);
}

std::string Exposition::text() const {
  std::string text;
  for (const MetricFamily& family : families_) {
    if (!family.samples_.empty()) {
      text.append(family.head_).append(family.samples_);
    }
  }
  return text;
}

}  // namespace kafka
