#include "broker/core/group/pending_offsets.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "broker/base/check.h"

namespace kafka {

int64_t PendingOffsets::put(int64_t producer_id, const OffsetCommitKey& key,
                            CommittedOffset value) {
  std::vector<Pending>& of_key = offsets_[key];
  int64_t growth = held_by(value);
  std::erase_if(of_key, [&](const Pending& earlier) {
    const bool replaced = earlier.producer_id == producer_id;
    growth -= replaced ? held_by(earlier.value) : 0;
    return replaced;
  });
  of_key.push_back({producer_id, std::move(value)});
  by_producer_[producer_id].insert(key);
  return growth;
}

int64_t PendingOffsets::remove(const OffsetCommitKey& key) {
  const auto removed = offsets_.extract(key);
  if (removed.empty()) {
    return 0;
  }
  int64_t growth = 0;
  for (const Pending& pending : removed.mapped()) {
    growth -= held_by(pending.value);
    const auto transaction = by_producer_.find(pending.producer_id);
    transaction->second.erase(key);
    if (transaction->second.empty()) {
      by_producer_.erase(transaction);
    }
  }
  return growth;
}

void PendingOffsets::outdate(const OffsetCommitKey& key) {
  if (const auto found = offsets_.find(key); found != offsets_.end()) {
    for (Pending& pending : found->second) {
      pending.outdated = true;
    }
  }
}

std::vector<PendingOffsets::Ended> PendingOffsets::end_transaction(int64_t producer_id,
                                                                   bool committed) {
  std::vector<Ended> ended;
  const auto transaction = by_producer_.extract(producer_id);
  if (transaction.empty()) {
    return ended;
  }
  for (const OffsetCommitKey& key : transaction.mapped()) {
    const auto found = offsets_.find(key);
    CHECK(found != offsets_.end(), "a pending offset of producer {} is gone", producer_id);
    std::vector<Pending>& of_key = found->second;
    const auto own = std::ranges::find(of_key, producer_id, &Pending::producer_id);
    if (committed) {
      std::for_each(of_key.begin(), own, [](Pending& older) { older.outdated = true; });
    }
    const int64_t bytes = held_by(own->value);
    ended.push_back({key, std::move(own->value), committed && !own->outdated, -bytes});
    of_key.erase(own);
    if (of_key.empty()) {
      offsets_.erase(found);
    }
  }
  return ended;
}

bool PendingOffsets::contains(std::string_view group, std::string_view topic,
                              int32_t partition) const {
  return offsets_.contains(Names{group, topic, partition});
}

PendingOffsets::Offsets::const_iterator PendingOffsets::begin_of(std::string_view group) const {
  return offsets_.lower_bound(Names{group, "", std::numeric_limits<int32_t>::min()});
}

std::vector<OffsetCommitKey> PendingOffsets::of(std::string_view group) const {
  std::vector<OffsetCommitKey> keys;
  for (auto at = begin_of(group); at != offsets_.end() && at->first.group == group; ++at) {
    keys.push_back(at->first);
  }
  return keys;
}

void PendingOffsets::for_each(const Visit& visit) const {
  for (const auto& [key, of_key] : offsets_) {
    for (const Pending& pending : of_key) {
      visit(key, pending.value);
    }
  }
}

int64_t PendingOffsets::bytes_of(std::string_view group) const {
  int64_t bytes = 0;
  for (auto at = begin_of(group); at != offsets_.end() && at->first.group == group; ++at) {
    for (const Pending& pending : at->second) {
      bytes += held_by(pending.value);
    }
  }
  return bytes;
}

}  // namespace kafka
