// Topics as a browser sees them: JSON out of what brokers answer (notes/manual/http_api.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

// Special timestamps of ListOffsets.
inline constexpr int64_t log_end = -1;
inline constexpr int64_t log_start = -2;

struct OffsetQuery {
  int64_t timestamp = log_end;
  bool committed_only = false;  // log_end is then the last stable offset
  bool of_replica = false;      // of the broker's own replica, with what is not committed yet
};
inline constexpr OffsetQuery at_log_start{.timestamp = log_start};
inline constexpr OffsetQuery at_log_end{.timestamp = log_end};
inline constexpr OffsetQuery at_last_stable{.timestamp = log_end, .committed_only = true};
inline constexpr OffsetQuery at_replica_end{.timestamp = log_end, .of_replica = true};

inline constexpr int32_t admin_timeout_ms = 8000;

// By topic and partition. A partition is left out if it has no leader, or if that returns an error.
using Offsets = std::map<std::pair<std::string, int32_t>, int64_t>;

// For each partition in the metadata: one request to each leader.
Offsets offsets_of(KafkaCalls& client, const kafka::MetadataResponse& metadata, OffsetQuery query);
// For the partitions that one node leads; with `of_replica`, for all that it has.
Offsets offsets_at(KafkaCalls& client, int32_t node, const HostPort& address,
                   const kafka::MetadataResponse& metadata, OffsetQuery query);

// Returns the partition's offset, or throws a Refusal if its leader did not report one.
int64_t required_offset(const Offsets& offsets, const Offsets::key_type& partition);
// Returns the partition's offset, or null if it is unknown.
json offset_or_null(const Offsets& offsets, const Offsets::key_type& partition);

json name_topics(KafkaCalls& client);  // without records and bytes
json list_topics(KafkaCalls& client);
json describe_topic(KafkaCalls& client, const std::string& name);
json create_topic(KafkaCalls& client, json wanted);
json delete_topic(KafkaCalls& client, const std::string& name);

}  // namespace kraftlab::console
