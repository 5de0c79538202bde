// ProducerConfig: a producer's properties, parsed and checked.
#pragma once

#include <optional>
#include <string>

#include "broker/client/network_config.h"
#include "broker/client/producer/partitioner.h"
#include "protocol/compression.h"

namespace kafka {

struct ProducerConfig {
  NetworkConfig network;
  PartitionerConfig partitioner;
  int16_t acks = -1;
  bool is_idempotent = true;
  std::optional<std::string> transactional_id;
  int32_t transaction_timeout_ms = 0;
  Codec codec = Codec::None;
  std::optional<int> compression_level;
  int64_t batch_bytes = 0;
  int64_t batch_records_max = 0;
  int64_t linger_ms = 0;
  int64_t buffer_bytes = 0;
  int64_t request_bytes_max = 0;
  int64_t in_flight_max = 0;
  int64_t retries = 0;
  int64_t block_ms_max = 0;
  int64_t delivery_timeout_ms = 0;

  [[nodiscard]] static ToolResult<ProducerConfig> make(const ClientProperties& properties);
};

}  // namespace kafka
