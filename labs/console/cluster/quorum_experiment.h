// What the experiment with the quorum does to the controllers. `program` is kraftlab; it is empty
// if the nodes are not those of ./lab cluster.
#pragma once

#include <cstdint>
#include <filesystem>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/cluster/replication.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

// Returns {"output"}: what `kafka-metadata-quorum.sh describe --status` prints when it asks this
// node.
json describe_quorum_status(const std::filesystem::path& program, int64_t node);

// Sends one CreateTopics request to the controller `node`, for the topic `name` with a single
// replica on `broker`. With `cut`, it first cuts that controller off: a leader resigns after 3 s,
// so two clicks would have to be quick. Returns {"error"} with Kafka's error, which is null on
// success.
//
// The request bypasses the brokers. A broker would forward the request again and again, and so
// could create the topic much later.
json create_at_controller(KafkaCalls& client, Replication& replication,
                          const std::filesystem::path& program, const json& wanted);

}  // namespace kraftlab::console
