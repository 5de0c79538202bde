// The records in a partition's segment files, as a consumer would read them. A node need not run for that.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>

#include "protocol/record_batch.h"

namespace kraftlab {

using StoredVisitor = std::function<void(const kafka::BatchView&, const kafka::RecordView&)>;

std::set<std::filesystem::path> segments_in(const std::filesystem::path& partition);

// Visits the records from `start_offset` on, without those of open and aborted transactions. A
// transaction's marker reaches the log only after its commit; until then, `is_committed` decides.
kafka::Result<> visit_stored_records(const std::filesystem::path& partition, int64_t start_offset,
                                     const std::function<bool(int64_t offset)>& is_committed,
                                     const StoredVisitor& visit);

}  // namespace kraftlab
