// Groups as a browser sees them: state, members, committed offsets and how far they are behind.
#pragma once

#include <string>

#include "labs/console/http.h"
#include "labs/console/kafka_calls.h"

namespace kraftlab::console {

json list_groups(KafkaCalls& client);
json describe_group(KafkaCalls& client, const std::string& id);

// {"topic", "partition", "offset"}; the broker refuses it while the group has members.
json reset_offset(KafkaCalls& client, const std::string& id, json wanted);

// Groups that committed offsets of a topic: [{"id", "offsets": {"0": 142}}].
json groups_reading(KafkaCalls& client, const kafka::MetadataResponse& metadata,
                    const std::string& topic);

}  // namespace kraftlab::console
