// A topic's configuration and its number of partitions: shown, and changed.
#pragma once

#include <cstdint>
#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

inline constexpr int8_t topic_resource = 2;

// What was set for the topic itself, by name.
json own_config_of(KafkaCalls& client, const std::string& topic);

// Each setting with its value, its source, and what it would be if the topic did not set it.
json describe_config(KafkaCalls& client, const std::string& topic);

// {"config": {"retention.ms": "1000", "segment.ms": null}}: null goes back to the default.
json change_config(KafkaCalls& client, const std::string& topic, const json& wanted);

// {"partitions": 6}: how many the topic has afterwards.
json add_partitions(KafkaCalls& client, const std::string& topic, const json& wanted);

}  // namespace kraftlab::console
