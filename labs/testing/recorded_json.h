// What a test asks of its nodes' recording (test_cluster.h), as JSON lines. Each fails if the
// recording lacks a part of the answer, so that no test asserts on half of the truth.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "broker/evidence/history.h"
#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

Result<kafka::evidence::History> whole_history(std::string_view file);

// The clients' requests as `./lab evidence --json` has them, with `node`, `cut` and `answered`. If
// `api` is not empty, only requests of that API are listed.
Result<std::string> requests_json(std::string_view evidence_file, const std::string& api);

// Each record of each Produce request for this topic, and its `fate`. Keys and values are base64.
Result<std::string> records_json(std::string_view evidence_file, const std::string& topic);

// Like records_json(), but for the records in the leaders' logs. `nodes` has a folder for each node
// (cluster.h).
Result<std::string> stored_json(std::string_view evidence_file, const std::string& topic,
                                const std::filesystem::path& nodes);

struct OffsetsLog {
  std::filesystem::path directory;  // relative to the directory of all nodes
  int32_t leader_epoch = 0;
};

// The log that holds the group's offset for that partition; nothing if there is no such log yet.
Result<std::optional<OffsetsLog>> offsets_log_of(const kafka::evidence::History& history,
                                                 const std::string& group, const std::string& topic,
                                                 const std::string& partition);

// The number of the node that coordinates the group, or -1.
Result<std::string> coordinator_json(std::string_view evidence_file, const std::string& group);

// The number of the partition's leader in the highest epoch that a node knows.
Result<std::string> leader_json(std::string_view evidence_file, const std::string& topic,
                                const std::string& partition);

}  // namespace kraftlab
