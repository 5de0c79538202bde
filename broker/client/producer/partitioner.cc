#include "broker/client/producer/partitioner.h"

#include <zlib.h>

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "broker/base/murmur2.h"
#include "protocol/record_batch.h"

namespace kafka {

namespace {

uint32_t hash_of_key(KeyHash hash, std::string_view key) {
  if (hash == KeyHash::Crc32) {
    return static_cast<uint32_t>(::crc32_z(0, bytes_of(key).data(), key.size()));
  }
  if (hash == KeyHash::Murmur2) {
    return murmur2(key) & 0x7fffffffU;
  }
  uint32_t fnv = 0x811c9dc5;
  for (const uint8_t byte : bytes_of(key)) {
    fnv = (fnv ^ byte) * 0x01000193;
  }
  return static_cast<uint32_t>(std::abs(int64_t{static_cast<int32_t>(fnv)}));
}

}  // namespace

size_t Partitioner::choose(const std::optional<std::string>& key, int64_t record_bytes,
                           std::span<const PartitionLoad> loads) {
  if (config_.is_round_robin) {
    return next_in_turn(loads);
  }
  if (config_.hash != KeyHash::None && (key || config_.hashes_null_keys)) {
    return hash_of_key(config_.hash, key ? std::string_view(*key) : "") % loads.size();
  }
  if (sticky_partition_ >= loads.size() || sticky_bytes_ + record_bytes > config_.sticky_bytes) {
    sticky_partition_ = choose_at_random(loads);
    sticky_bytes_ = batch::header_bytes;
  }
  sticky_bytes_ += record_bytes;
  return sticky_partition_;
}

size_t Partitioner::next_in_turn(std::span<const PartitionLoad> loads) {
  for (size_t skipped = 0; skipped < loads.size(); ++skipped) {
    if (const size_t partition = turn_++ % loads.size(); loads[partition].has_leader) {
      return partition;
    }
  }
  return turn_++ % loads.size();
}

size_t Partitioner::choose_at_random(std::span<const PartitionLoad> loads) {
  const int64_t longest =
      std::ranges::max(loads, {}, &PartitionLoad::queued_batches).queued_batches;
  std::vector<int64_t> bounds;  // the sum of the weights up to each partition
  int64_t sum = 0;
  for (const PartitionLoad& load : loads) {
    const bool is_late = config_.is_adaptive && config_.availability_timeout_ms > 0 &&
                         load.late_ms > config_.availability_timeout_ms;
    if (load.has_leader && !is_late) {
      sum += config_.is_adaptive ? longest + 1 - load.queued_batches : 1;
    }
    bounds.push_back(sum);
  }
  if (sum == 0) {
    return random_() % loads.size();
  }
  const auto chosen = std::ranges::upper_bound(bounds, static_cast<int64_t>(random_()) % sum);
  return static_cast<size_t>(chosen - bounds.begin());
}

}  // namespace kafka
