// What a test asks of its nodes' recording (test_cluster.h), as JSON lines. Each fails if the
// recording lacks a part of the answer, so that no test asserts on half of the truth.
#pragma once

#include <string>
#include <string_view>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// The clients' requests as `./lab evidence --json` has them, with `node`, `cut` and `answered`.
Result<std::string> requests_json(std::string_view evidence_file);

// Each record of each Produce request for this topic, and its `fate`. Keys and values are base64.
Result<std::string> records_json(std::string_view evidence_file, const std::string& topic);

// The number of the partition's leader in the highest epoch that a node knows.
Result<std::string> leader_json(std::string_view evidence_file, const std::string& topic,
                                const std::string& partition);

}  // namespace kraftlab
