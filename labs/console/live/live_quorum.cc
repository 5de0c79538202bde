#include "labs/console/live/live_quorum.h"

#include <fmt/format.h>

#include <chrono>
#include <string_view>
#include <utility>

namespace kraftlab::console {

std::string LiveQuorum::timeline(const std::filesystem::path& folder, int64_t from_us) {
  const std::scoped_lock lock(mutex_);
  if (!watch_ && !folder.empty()) {
    watch_.emplace(folder);
  }
  for (bool has_more = watch_.has_value(); has_more; has_more = watch_->has_more()) {
    add(watch_->take());
  }
  QuorumTimeline whole = settled_;
  for (const kafka::evidence::Entry& entry : unsettled_) {
    whole.take(entry);
  }
  const auto clock = std::chrono::system_clock::now().time_since_epoch();
  return fmt::format(R"({{"clock_us":{},{})",
                     std::chrono::duration_cast<std::chrono::microseconds>(clock).count(),
                     std::string_view(whole.json(from_us)).substr(1));
}

void LiveQuorum::add(std::vector<kafka::evidence::Entry> entries) {
  entries.insert(entries.begin(), unsettled_.begin(), unsettled_.end());
  unsettled_.clear();
  std::vector<kafka::evidence::Entry> sorted = quorum_entries(entries);
  const int64_t newest_us = sorted.empty() ? 0 : sorted.back().time_us;
  for (kafka::evidence::Entry& entry : sorted) {
    if (entry.time_us < newest_us - unsettled_us) {
      settled_.take(entry);
    } else {
      unsettled_.push_back(std::move(entry));
    }
  }
}

}  // namespace kraftlab::console
