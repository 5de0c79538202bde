// The first records of a new cluster.
//
// kafka-storage format writes the feature levels of a new cluster to the snapshot at offset 0. They
// are not committed there. The first active controller writes them to the log as one batch:
//
//   BeginTransaction("Bootstrap records"), the snapshot's records in their order,
//   Config(broker default, min.insync.replicas) if eligible leader replicas are on, EndTransaction
//
// A directory that was formatted before Kafka 4.4 has them in bootstrap.checkpoint.
// Without either file a cluster begins with the newest metadata.version and no other record.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "protocol/cluster_records.h"
#include "protocol/result.h"
#include "protocol/wire.h"

namespace kafka {

inline constexpr std::string_view bootstrap_file = "bootstrap.checkpoint";

// The records of these batches, without control records.
Result<std::vector<MetadataRecord>> decode_data_records(std::span<const uint8_t> bytes);
// The same, but they must set metadata.version.
Result<std::vector<MetadataRecord>> decode_bootstrap(std::span<const uint8_t> bytes);

// The records if there is no bootstrap.checkpoint.
std::vector<MetadataRecord> default_bootstrap();

// The batch that the first active controller writes.
std::vector<MetadataRecord> bootstrap_batch(std::vector<MetadataRecord> bootstrap,
                                            int32_t min_insync_replicas);

}  // namespace kafka
