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

enum class KeyHash : uint8_t { None, Murmur2, Crc32, Fnv1a };  // the last two are librdkafka's

struct PartitionerConfig {
  bool is_round_robin = false;
  KeyHash hash = KeyHash::Murmur2;
  bool hashes_null_keys = false;
  int64_t sticky_bytes = 0;
  bool is_adaptive = true;              // short queues are chosen more often
  int64_t availability_timeout_ms = 0;  // above 0: a partition that is this late is not chosen
};

struct PartitionLoad {
  bool has_leader = false;
  int64_t queued_batches = 0;
  int64_t late_ms = 0;  // since its oldest batch was due
};

class Partitioner {
 public:
  Partitioner(PartitionerConfig config, uint32_t seed) : config_(config), random_(seed) {}

  // `loads` is not empty, and has an entry for each partition.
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
