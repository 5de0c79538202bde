// Shows and changes a topic's configuration, its number of partitions, and the cluster's settings.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

inline constexpr int8_t topic_resource = 2;

// Returns the settings that were set on the topic itself, by name.
json own_config_of(KafkaCalls& client, const std::string& topic);

// Each setting with its value, its source, and what it would be if the topic did not set it.
json describe_config(KafkaCalls& client, const std::string& topic);

// Applies {"config": {"retention.ms": "1000", "segment.ms": null}}. Null restores the default.
json change_config(KafkaCalls& client, const std::string& topic, const json& wanted);

// Sets the cluster-wide default of a broker setting, or removes it if there is no value.
void set_for_cluster(KafkaCalls& client, const char* name, const std::optional<std::string>& value);

// Returns {"slow"}: whether a dead node is noticed only by its timeouts, as in Apache Kafka.
json describe_failover(KafkaCalls& client);
json change_failover(KafkaCalls& client, const json& wanted);

// Adds partitions. {"partitions": 6} gives their number afterwards.
json add_partitions(KafkaCalls& client, const std::string& topic, const json& wanted);

}  // namespace kraftlab::console
