// Kraft: how a controller handles a cluster's bootstrap records (bootstrap.h).
//
// The formatter puts them into the snapshot at offset 0. Up to release 0.7, a controller took
// that snapshot for committed metadata and never appended its records, so no broker got them. Such
// a cluster is repaired when its nodes start:
//
//   controller   begins its image with those records, as before. Whenever it becomes active, it
//                appends their current values
//   broker       drops a copy of the metadata whose snapshot has no metadata.version, and fetches
//                it again: such a snapshot also lacks every field that needs a version
#include <fmt/format.h>

#include <utility>

#include "broker/config/config_def.h"
#include "broker/core/controller/bootstrap.h"
#include "broker/core/controller/features.h"
#include "broker/core/controller/kraft.h"

namespace kafka {
namespace {

// Returns the feature and credential records of `records`, updated to their values in `image`.
std::vector<MetadataRecord> current_values(const std::vector<MetadataRecord>& records,
                                           const MetadataImage& image) {
  std::vector<MetadataRecord> current;
  for (const MetadataRecord& record : records) {
    if (const auto* feature = std::get_if<FeatureLevelRecord>(&record)) {
      FeatureLevelRecord now = *feature;
      now.feature_level = image.feature_level(feature->name);
      current.emplace_back(std::move(now));
    } else if (const auto* user = std::get_if<UserScramCredentialRecord>(&record)) {
      if (const auto now = image.scram().find({user->mechanism, user->name});
          now != image.scram().end()) {
        current.emplace_back(now->second);
      }
    }
  }
  return current;
}

}  // namespace

// Returns the metadata records of the snapshot at offset 0. The result is empty if that snapshot
// does not exist or has only voters.
Result<std::vector<MetadataRecord>> Kraft::records_of_first_snapshot() {
  if (log_->snapshots().empty() || log_->snapshots().front().offset > 0) {
    return {};
  }
  const auto bytes = TRY(log_->read_snapshot(log_->snapshots().front()));
  return decode_data_records(bytes);
}

Result<std::vector<MetadataRecord>> Kraft::read_bootstrap() {
  auto records = TRY(records_of_first_snapshot());
  if (records.empty()) {
    const auto text =
        TRY(read_file(files_, fmt::format("{}/{}", config_.metadata_log_dir, bootstrap_file)));
    records = TRY(text.has_value() ? decode_bootstrap(bytes_of(*text))
                                   : Result<std::vector<MetadataRecord>>(default_bootstrap()));
  }
  for (const MetadataRecord& record : records) {
    if (const auto* level = std::get_if<FeatureLevelRecord>(&record); level != nullptr) {
      TRY(level->feature_level == 0 ? Result<>{}
                                    : check_finalized_level(level->name, level->feature_level));
    }
  }
  return records;
}

Result<> Kraft::bootstrap(TimeMs now_ms) {
  auto records = TRY(read_bootstrap());
  if (image_.metadata_version() > 0) {
    records = current_values(records, image_);
  }
  const ConfigMap& defaults = image_.configs({ConfigResourceType::Broker, ""});
  const auto set = defaults.find("min.insync.replicas");
  const int32_t min_insync_replicas = set == defaults.end()
                                          ? config_.min_insync_replicas
                                          : static_cast<int32_t>(to_int(set->second));
  TRY(commit(bootstrap_batch(std::move(records), min_insync_replicas), now_ms));
  return {};
}

// Call this after loading the newest snapshot, and before loading the log.
Result<> Kraft::repair_missing_bootstrap() {
  if (!config_.is_controller) {
    if (image_.offset() < 0 || image_.metadata_version() > 0) {
      return {};
    }
    output_ = {};
    output_.log.emplace_back("The snapshot has no metadata.version: fetching all metadata again");
    image_ = {};
    image_.set_cluster_id(identity_.cluster_id);
    return log_->discard();
  }
  const auto first = TRY(records_of_first_snapshot());
  if (first.empty()) {
    return {};
  }
  const auto bytes = TRY(log_->read(0, log_->end_offset()));
  TRY(for_each_batch(bytes, [&](const BatchView& batch) {
    log_lacks_bootstrap_ = !batch.is_control() && !decode_bootstrap(batch.bytes());
    return batch.is_control();
  }));
  return log_lacks_bootstrap_ && image_.offset() < 0 ? loader_->load_own(first, {}, {-1, 0}, 0)
                                                     : Result<>{};
}

}  // namespace kafka
