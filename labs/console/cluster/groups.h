// Groups as a browser sees them: state, members, committed offsets and how far they are behind.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/cluster/topics.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

struct GroupProgress {
  Offsets offsets;             // committed; of a share group, its start offsets
  std::optional<int64_t> lag;  // only of a share group: the broker computes it
};

// Of all groups that this broker coordinates, by id.
std::map<std::string, GroupProgress> progress_at(KafkaCalls& client, const HostPort& coordinator);
// Whether a partition of __consumer_offsets has no leader. No broker then lists its groups.
bool lacks_a_coordinator(const kafka::MetadataResponse& metadata);

json list_groups(KafkaCalls& client);
json describe_group(KafkaCalls& client, const std::string& id);

// Groups that committed offsets of a topic: [{"id", "offsets": {"0": 142}}].
json groups_reading(KafkaCalls& client, const kafka::MetadataResponse& metadata,
                    const std::string& topic);

}  // namespace kraftlab::console
