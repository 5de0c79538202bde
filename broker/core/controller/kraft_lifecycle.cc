// Kraft from start to stop: election, first records, registration, upkeep, clean shutdown.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/core/controller/features.h"
#include "broker/core/controller/image_records.h"
#include "broker/core/controller/kraft.h"
#include "broker/core/controller/uuids.h"

namespace kafka {

// --- Start ---

Result<> Kraft::start(TimeMs now_ms) {
  controller_incarnation_id_ = random_uuid(random_);
  if (!log_->snapshots().empty()) {
    TRY(step(raft_event::Compacted{log_->start(), log_->snapshots().back()}, now_ms));
  }
  // The previous process's last records and vote may not be on disk yet, and this one relies on them.
  TRY(raft_->is_only_voter() ? Result<>{} : log_->flush_with_names());
  TRY(step(raft_event::Start{}, now_ms));
  if (!raft_->is_leader()) {
    return {};
  }
  TRY(activate(now_ms));  // the only voter needs no other vote, so one flush commits everything
  return flush_now(now_ms);
}

Result<> Kraft::activate(TimeMs now_ms) {
  active_ = true;
  output_.became_active = true;
  controller_.reset(image_);
  if (loader_->in_transaction()) {
    // The controller that began this transaction died before it ended: its records never took
    // effect.
    AbortTransactionRecord abort;
    abort.reason = "The controller changed before the transaction was complete.";
    TRY(commit({std::move(abort)}, now_ms));
  }
  if (image_.metadata_version() == 0 || log_lacks_bootstrap_) {
    TRY(bootstrap(now_ms));
  }
  // This node's new registration may replace the last one of an earlier release.
  TRY(commit_all(controller_.decide_restate_epochs(), now_ms));
  return register_controller(now_ms);
}

// The listeners of one role, as others reach them.
std::vector<Endpoint> Kraft::endpoints(bool of_controller) const {
  std::vector<Endpoint> endpoints;
  for (const Listener& listener : config_.listeners) {
    if (config_.is_controller_listener(listener.name) != of_controller) {
      continue;
    }
    const auto bound =
        std::ranges::find(identity_.bound_advertised_listeners, listener.name, &Listener::name);
    const Listener* advertised = bound != identity_.bound_advertised_listeners.end()
                                     ? &*bound
                                     : config_.advertised(listener.name);
    const Listener& shown = advertised == nullptr ? listener : *advertised;
    endpoints.push_back({shown.name, shown.host.empty() ? "localhost" : shown.host,
                         static_cast<uint16_t>(shown.port), static_cast<int16_t>(shown.protocol)});
  }
  return endpoints;
}

Result<> Kraft::register_controller(TimeMs now_ms) {
  if (controller_.state().metadata_version() < metadata_version::register_controller) {
    return {};
  }
  RegisterControllerRecord record;
  record.controller_id = config_.node_id;
  record.incarnation_id = controller_incarnation_id_;
  for (const Endpoint& endpoint : endpoints(true)) {
    auto& to = record.end_points.emplace_back();
    to.name = endpoint.listener;
    to.host = endpoint.host;
    to.port = endpoint.port;
    to.security_protocol = endpoint.security_protocol;
  }
  for (const FeatureRange& feature : supported_features()) {
    auto& to = record.features.emplace_back();
    to.name = feature.name;
    to.min_supported_version = feature.min_level;
    to.max_supported_version = feature.max_level;
  }
  auto committed = commit({std::move(record)}, now_ms);
  return committed ? Result<>{} : std::unexpected(std::move(committed.error()));
}

// --- Upkeep ---

Result<> Kraft::tick(TimeMs now_ms) {
  const int64_t idle_interval = config_.metadata_max_idle_interval_ms;
  TRY(step(raft_event::Tick{}, now_ms));
  if (active_ && idle_interval > 0 && now_ms - last_write_ms_ >= idle_interval) {
    TRY(commit({NoOpRecord{}}, now_ms));
  }
  if (active_ && now_ms >= controller_.next_upkeep_ms()) {
    TRY(commit_all(controller_.run_upkeep(now_ms), now_ms));
  }
  if (late_state_ && now_ms >= late_state_ms_) {
    TRY(save_late_state());
  }
  return log_->run_deletions(now_ms);
}

int64_t Kraft::next_deadline_ms() const {
  int64_t next = raft_->next_deadline_ms();
  if (active_ && config_.metadata_max_idle_interval_ms > 0) {
    next = std::min(next, last_write_ms_ + config_.metadata_max_idle_interval_ms);
  }
  if (active_) {
    next = std::min(next, controller_.next_upkeep_ms());
  }
  if (late_state_) {
    next = std::min(next, late_state_ms_);
  }
  return std::min(next, log_->next_deletion_ms());
}

// Only newly committed records make a snapshot due, so it needs no timer. The image lacks the
// records of an open transaction, although its offset is past them.
bool Kraft::snapshot_due(int64_t now_ms) const {
  if (bytes_since_snapshot_ == 0 || image_.metadata_version() == 0 || loader_->in_transaction()) {
    return false;
  }
  const int64_t interval = config_.metadata_log_max_snapshot_interval_ms;
  return bytes_since_snapshot_ >= config_.metadata_log_max_record_bytes_between_snapshots ||
         (interval > 0 && now_ms - last_snapshot_ms_ >= interval);
}

Result<> Kraft::write_snapshot(TimeMs now_ms) {
  const std::vector<MetadataRecord> records = image_records(image_);
  SnapshotContent content;
  content.last_contained_timestamp = loader_->last_timestamp();
  content.timestamp = now_ms.wall;
  content.epoch = image_.epoch();
  content.metadata_version = image_.metadata_version();
  content.kraft_version = image_.kraft_version();
  content.voters = image_.voters();
  content.records = records;
  const auto bytes = TRY(encode_snapshot(content));
  bytes_since_snapshot_ = 0;
  last_snapshot_ms_ = now_ms;
  if (auto written = log_->write_snapshot({image_.offset() + 1, image_.epoch()}, bytes); !written) {
    // The log has all its records, and the disk may still have room for more of them.
    output_.log.push_back(fmt::format("No snapshot was written: {}", written.error().message));
    return {};
  }
  TRY(log_->apply_retention(config_.metadata_max_retention_bytes, config_.metadata_max_retention_ms,
                            now_ms));
  return step(raft_event::Compacted{log_->start(), log_->snapshots().back()}, now_ms);
}

// --- Stop ---

Result<> Kraft::resign(TimeMs now_ms) {
  return step(raft_event::Resign{}, now_ms);
}

Result<> Kraft::close() {
  TRY(save_late_state());
  return log_->close();
}

}  // namespace kafka
