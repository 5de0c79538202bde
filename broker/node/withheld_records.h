// Applies a test's fetch limit (broker/evidence/fetch_limit.h) to the records of a response.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "protocol/result.h"
#include "protocol/wire.h"

namespace kafka {

// Returns the topic's first withheld offset, if the topic has a limit.
std::optional<int64_t> fetch_limit(const std::string& faults_path, std::string_view topic);

// Returns the batches with only their records below `limit`.
Result<Bytes> records_below(std::span<const uint8_t> batches, int64_t limit);

}  // namespace kafka
