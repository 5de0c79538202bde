// Appends records from another log of the same partition: a follower's from its leader,
// and a future replica's from the original on this broker.
#pragma once

#include <cstdint>
#include <span>

#include "broker/core/log/log.h"
#include "protocol/result.h"

namespace kafka {

// Ignores a batch that is cut at the end. Refuses damaged batches (CORRUPT_MESSAGE) and batches
// with a later epoch than `last_epoch`.
Result<> append_fetched(Log& log, std::span<const uint8_t> records, int32_t last_epoch,
                        int64_t now_ms, const Epochs* leader_epochs = nullptr);

}  // namespace kafka
