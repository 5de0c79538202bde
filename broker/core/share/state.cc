#include "broker/core/share/state.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

namespace kafka {

namespace {

using Progress = std::pair<int16_t, int8_t>;  // delivery count, state

// Where a range begins, or the offset after its last.
struct RangeEdge {
  int64_t offset;
  bool begins;
  Progress progress;
};

void extend(std::vector<StateBatch>& ranges, int64_t first, int64_t last, Progress progress) {
  if (!ranges.empty() && ranges.back().last_offset + 1 == first &&
      Progress(ranges.back().delivery_count, ranges.back().delivery_state) == progress) {
    ranges.back().last_offset = last;
  } else {
    ranges.push_back({first, last, progress.second, progress.first});
  }
}

}  // namespace

std::string ShareKey::text() const {
  return fmt::format("{}:{}:{}", group_id, partition.topic_id.to_string(), partition.partition);
}

// From the end, because a group id may contain colons.
std::optional<ShareKey> ShareKey::parse(std::string_view text) {
  const size_t second = text.rfind(':');
  const size_t first = text.substr(0, second).rfind(':');
  if (first == std::string_view::npos || first == 0) {
    return std::nullopt;
  }
  const std::optional<Uuid> topic = Uuid::parse(text.substr(first + 1, second - first - 1));
  int32_t index = 0;
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + second + 1, end, index);
  if (!topic || parsed.ec != std::errc() || parsed.ptr != end) {
    return std::nullopt;
  }
  return ShareKey{std::string(text.substr(0, first)), {*topic, index}};
}

std::vector<StateBatch> combine(std::span<const StateBatch> batches, int64_t start_offset) {
  std::vector<RangeEdge> edges;
  for (const StateBatch& one : batches) {
    const int64_t first = std::max(one.first_offset, start_offset);
    if (first <= one.last_offset && one.last_offset < INT64_MAX) {
      edges.push_back({first, true, {one.delivery_count, one.delivery_state}});
      edges.push_back({one.last_offset + 1, false, {one.delivery_count, one.delivery_state}});
    }
  }
  std::ranges::sort(edges, {}, &RangeEdge::offset);
  std::vector<StateBatch> ranges;
  std::multiset<Progress> covering;
  int64_t from = start_offset;
  for (const RangeEdge& edge : edges) {
    if (!covering.empty() && from < edge.offset) {
      extend(ranges, from, edge.offset - 1, *covering.rbegin());
    }
    from = edge.offset;
    if (edge.begins) {
      covering.insert(edge.progress);
    } else {
      covering.erase(covering.find(edge.progress));
    }
  }
  return ranges;
}

void apply_update(ShareState& state, const ShareUpdateValue& update) {
  if (update.start_offset != no_offset) {
    state.start_offset = update.start_offset;
  }
  if (update.leader_epoch != no_epoch) {
    state.leader_epoch = update.leader_epoch;
  }
  state.delivery_complete_count = update.delivery_complete_count;
  append_batches(state.state_batches, update.state_batches);
  state.state_batches = combine(state.state_batches, state.start_offset);
}

}  // namespace kafka
