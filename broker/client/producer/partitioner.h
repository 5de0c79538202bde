// Partitioner: which partition a record goes to. Pure.
//
// As in Java's producer, a key's hash decides. Records without a key stay with one random partition
// for batch.size bytes (KIP-794). RoundRobinPartitioner disregards keys.
#pragma once

#include <cstdint>
#include <optional>
#include <random>
#include <span>
#include <string>

namespace kafka {

// Only librdkafka uses Crc32 and Fnv1a.
enum class KeyHash : uint8_t { None, Murmur2, Crc32, Fnv1a };

struct PartitionerConfig {
  bool is_round_robin = false;
  KeyHash hash = KeyHash::Murmur2;
  bool hashes_null_keys = false;
  int64_t sticky_bytes = 0;
  bool is_adaptive = true;  // Whether partitions with short queues are chosen more often.
  // If this is above 0, a partition whose late_ms exceeds it is not chosen.
  int64_t availability_timeout_ms = 0;
};

struct PartitionLoad {
  bool has_leader = false;
  int64_t queued_batches = 0;
  int64_t late_ms = 0;  // The time since the partition's oldest batch was due to be sent.
};

class Partitioner {
 public:
  Partitioner(PartitionerConfig config, uint32_t seed) : config_(config), random_(seed) {}

  // Returns the partition for a record. `loads` has an entry for each partition, and is not empty.
  [[nodiscard]] size_t choose(const std::optional<std::string>& key, int64_t record_bytes,
                              std::span<const PartitionLoad> loads);

 private:
  [[nodiscard]] size_t next_in_turn(std::span<const PartitionLoad> loads);
  [[nodiscard]] size_t choose_at_random(std::span<const PartitionLoad> loads);

  PartitionerConfig config_;
  std::mt19937 random_;
  size_t turn_ = 0;
  size_t sticky_partition_ = SIZE_MAX;
  int64_t sticky_bytes_ = 0;
};

}  // namespace kafka
