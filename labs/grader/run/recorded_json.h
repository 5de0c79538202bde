// What a test asks of its nodes' recording (test_cluster.h), as JSON lines. Each fails if the
// recording lacks a part of the answer, so that no test asserts on half of the truth.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <string_view>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// The clients' requests as `./lab evidence --json` has them, with `node`, `cut` and `answered`.
// `api`: only those of this name; empty: all.
Result<std::string> requests_json(std::string_view evidence_file, const std::string& api);

// Each record of each Produce request for this topic, and its `fate`. Keys and values are base64.
Result<std::string> records_json(std::string_view evidence_file, const std::string& topic);

// The same of the records in the leaders' logs. `nodes` has a folder for each node (cluster.h).
Result<std::string> stored_json(std::string_view evidence_file, const std::string& topic,
                                const std::filesystem::path& nodes);

// The group's offset, or -1.
Result<std::string> committed_json(std::string_view evidence_file, const std::string& group,
                                   const std::string& topic, const std::string& partition);

// The number of the node that coordinates the group, or -1.
Result<std::string> coordinator_json(std::string_view evidence_file, const std::string& group);

// `faults` and `risks` of fault_search.h; empty if no client has asked anything.
Result<std::string> search_json(std::string_view evidence_file, const std::set<int>& supervised,
                                int nodes);

// The number of the partition's leader in the highest epoch that a node knows.
Result<std::string> leader_json(std::string_view evidence_file, const std::string& topic,
                                const std::string& partition);

}  // namespace kraftlab
