#include "broker/core/replica/throttle.h"

#include <algorithm>
#include <charconv>

#include "broker/base/text.h"

namespace kafka {

namespace {

bool parse_int(std::string_view text, int32_t& value) {
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  return error == std::errc() && stop == end;
}

}  // namespace

ThrottledReplicas ThrottledReplicas::parse(std::string_view text, int32_t broker_id) {
  ThrottledReplicas replicas;
  while (!text.empty()) {
    const size_t comma = std::min(text.find(','), text.size());
    const std::string_view entry = trim(text.substr(0, comma));
    text.remove_prefix(std::min(comma + 1, text.size()));
    const size_t colon = entry.find(':');
    int32_t partition = -1;
    int32_t broker = -1;
    if (entry == "*") {
      replicas.all_ = true;
    } else if (colon != entry.npos && parse_int(entry.substr(0, colon), partition) &&
               parse_int(entry.substr(colon + 1), broker) && broker == broker_id) {
      replicas.partitions_.push_back(partition);
    }
  }
  std::ranges::sort(replicas.partitions_);
  return replicas;
}

bool ThrottledReplicas::contains(int32_t partition) const {
  return all_ || std::ranges::binary_search(partitions_, partition);
}

void ReplicationQuota::record(int64_t bytes, int64_t now_ms) {
  rate_.record(static_cast<double>(bytes), now_ms, window_);
}

bool ReplicationQuota::exceeded(int64_t now_ms) {
  return limit_ != unlimited &&
         rate_.rate_since_oldest(now_ms, window_) > static_cast<double>(limit_);
}

}  // namespace kafka
