// The delivery state of one share partition, as __share_group_state holds it (KIP-932).
//
//   snapshot   the whole state: epochs, the start offset, and the ranges of offsets above it
//   update     the ranges that changed since the last record
//
// Locks are not part of it. When a partition's leader changes, every acquired record is available again.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/coordinator/keyed_record.h"
#include "protocol/share_records.h"

namespace kafka {

// A share partition: one group's view of one partition.
struct ShareKey {
  std::string group_id;
  TopicIdPartition partition;

  // "group:topic id:partition", the key for FindCoordinator.
  std::string text() const;
  static std::optional<ShareKey> parse(std::string_view text);

  friend auto operator<=>(const ShareKey&, const ShareKey&) = default;
};

enum class DeliveryState : int8_t {
  Available = 0,
  Acquired = 1,
  Acknowledged = 2,
  Archiving = 3,  // The record's dead letter may not be written yet (KIP-1191).
  Archived = 4,
};

using ShareState = ShareSnapshotValue;
using StateBatch = ShareState::StateBatch;

// Sorted ranges from `start_offset` on that do not overlap. Where `batches` disagree about an offset, the
// higher delivery count wins, then the later state. So their order does not matter, and neither does
// a write that arrives twice.
std::vector<StateBatch> combine(std::span<const StateBatch> batches, int64_t start_offset);

// Records, requests and responses each have their own type for a range.
template <class To, class From>
void append_batches(std::vector<To>& to, const std::vector<From>& from) {
  for (const From& one : from) {
    to.push_back({one.first_offset, one.last_offset, one.delivery_state, one.delivery_count});
  }
}

void apply_update(ShareState& state, const ShareUpdateValue& update);

using ShareSnapshotRecord = KeyedRecord<ShareSnapshotKey, ShareSnapshotValue>;
using ShareUpdateRecord = KeyedRecord<ShareUpdateKey, ShareUpdateValue>;
using ShareStateRecord = std::variant<ShareSnapshotRecord, ShareUpdateRecord>;

}  // namespace kafka
