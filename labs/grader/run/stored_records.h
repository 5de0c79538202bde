// The records in a partition's segment files, as a consumer would read them. A node need not run for that.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>

#include "protocol/record_batch.h"

namespace kraftlab {

using StoredVisitor = std::function<void(const kafka::BatchView&, const kafka::RecordView&)>;

// From `start_offset` on, without those of open and aborted transactions.
kafka::Result<> visit_stored_records(const std::filesystem::path& partition, int64_t start_offset,
                                     const StoredVisitor& visit);

}  // namespace kraftlab
