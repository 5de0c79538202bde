// Records of a topic as pages, newest first. A page says which offsets of each partition it covers, so
// that the page before it and the one behind it are exact:
//
//   to=60         what is before offset 60, the newest `limit` of it; from=10 as well: not before 10
//   from=60       from offset 60 on, the oldest `limit` of it
//   at_ms=...     the same from the first record of that time on
//   none of them  the newest
//
// For several partitions at once: to=0:60,1:33.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/cluster/schemas.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

json read_records(KafkaCalls& client, Schemas schemas, const std::string& topic, const Request& request);

// For the picture of a topic, as describe_topic() returned it. The `wanted` partition, or with -1 each
// of the first ones, gets its newest `records` with the markers, and the offset `from` which they are complete.
void add_tails(KafkaCalls& client, Schemas schemas, json& topic, int64_t wanted);

// All bytes of a record's key or value, for a download.
Answer download(KafkaCalls& client, const std::string& topic, int32_t partition, int64_t offset,
                const std::string& part);

// {"partition", "key", "value", "headers", "timestamp_ms"}: partition null is chosen as Java producers do. A key or
// value is what bytes_in() or Schemas::encode() takes.
json produce(KafkaCalls& client, Schemas schemas, const std::string& topic, json wanted);

// When the first record from that offset on was written; none if there is none.
std::optional<int64_t> timestamp_at(KafkaCalls& client, const kafka::MetadataResponse& metadata,
                                    const std::string& topic, int32_t partition, int64_t offset);

}  // namespace kraftlab::console
