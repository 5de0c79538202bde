// ConsumerConfig: a consumer's properties, parsed and checked.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/client/common/java_pattern.h"
#include "broker/client/consumer/assignors.h"
#include "broker/client/network_config.h"
#include "broker/client/timestamps.h"

namespace kafka {

// The parsed value of auto.offset.reset.
struct ResetPolicy {
  enum class Kind : uint8_t { None, Earliest, Latest, ByDuration };
  Kind kind = Kind::Latest;
  int64_t duration_ms = 0;

  // Returns the timestamp with which ListOffsets finds the reset position.
  [[nodiscard]] int64_t timestamp(int64_t wall_ms) const;
};

struct ConsumerConfig {
  NetworkConfig network;

  std::string group_id;
  std::optional<std::string> instance_id;
  std::optional<std::string> rack;
  bool is_classic = true;
  std::vector<Assignor> assignors;
  std::optional<std::string> remote_assignor;
  int32_t session_timeout_ms = 0;
  int32_t heartbeat_interval_ms = 0;
  int32_t poll_interval_max_ms = 0;
  bool commits_automatically = true;
  int32_t commit_interval_ms = 0;
  int32_t api_timeout_ms = 0;

  bool creates_topics = true;
  bool excludes_internal_topics = true;
  std::vector<JavaPattern> excluded_topics;
  ResetPolicy reset;
  bool reads_committed = false;
  bool checks_crcs = true;
  int32_t poll_records_max = 0;
  int32_t fetch_wait_max_ms = 0;
  int32_t fetch_bytes_min = 0;
  int32_t fetch_bytes_max = 0;
  int32_t partition_bytes_max = 0;

  [[nodiscard]] static ToolResult<ConsumerConfig> make(const ClientProperties& properties);
};

}  // namespace kafka
