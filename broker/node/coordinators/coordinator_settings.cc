#include "broker/node/coordinators/coordinator_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "broker/config/config_def.h"
#include "broker/core/group/limits.h"
#include "broker/node/metadata/producer_ids.h"

namespace kafka {

namespace {

// `name`: session.timeout.ms
GroupConfigBounds group_bounds(const BrokerConfig& config, std::string_view kind,
                               std::string_view name) {
  const auto bound = [&](std::string_view which) {
    const auto text = config.text(fmt::format("group.{}.{}.{}", kind, which, name));
    CHECK(text.has_value(), "group.{}.{}.{} has no value", kind, which, name);
    return static_cast<int32_t>(to_int(*text));
  };
  return {bound("min"), bound("max")};
}

ConsumerGroupSettings consumer_group_settings(const BrokerConfig& config) {
  ConsumerGroupSettings settings;
  settings.session_timeout_ms = config.group_consumer_session_timeout_ms;
  settings.heartbeat_interval_ms = config.group_consumer_heartbeat_interval_ms;
  settings.assignment_interval_ms = config.group_consumer_assignment_interval_ms;
  settings.session_timeout_bounds = group_bounds(config, "consumer", "session.timeout.ms");
  settings.heartbeat_interval_bounds = group_bounds(config, "consumer", "heartbeat.interval.ms");
  settings.assignment_interval_bounds = group_bounds(config, "consumer", "assignment.interval.ms");
  settings.max_size =
      std::min(config.group_consumer_max_size, static_cast<int32_t>(members_per_group_max));
  settings.assignors = config.group_consumer_assignors;
  const auto policy_is = [&](std::string_view word) {
    return std::ranges::equal(config.group_consumer_migration_policy, word, {},
                              [](unsigned char c) { return std::tolower(c); });
  };
  settings.may_upgrade = policy_is("upgrade") || policy_is("bidirectional");
  settings.may_downgrade = policy_is("downgrade") || policy_is("bidirectional");
  return settings;
}

StreamsGroupSettings streams_group_settings(const BrokerConfig& config) {
  StreamsGroupSettings settings;
  settings.session_timeout_ms = config.group_streams_session_timeout_ms;
  settings.heartbeat_interval_ms = config.group_streams_heartbeat_interval_ms;
  settings.assignment_interval_ms = config.group_streams_assignment_interval_ms;
  settings.initial_rebalance_delay_ms = config.group_streams_initial_rebalance_delay_ms;
  settings.standby_replicas = config.group_streams_num_standby_replicas;
  settings.task_offset_interval_ms = config.group_streams_task_offset_interval_ms;
  settings.acceptable_recovery_lag = config.group_streams_acceptable_recovery_lag;
  settings.required_tags = config.group_streams_rack_aware_assignment_tags;
  settings.session_timeout_bounds = group_bounds(config, "streams", "session.timeout.ms");
  settings.heartbeat_interval_bounds = group_bounds(config, "streams", "heartbeat.interval.ms");
  settings.assignment_interval_bounds = group_bounds(config, "streams", "assignment.interval.ms");
  settings.standby_replicas_bounds = {0, config.group_streams_max_standby_replicas};
  settings.task_offset_interval_bounds.min = config.group_streams_min_task_offset_interval_ms;
  settings.max_size =
      std::min(config.group_streams_max_size, static_cast<int32_t>(members_per_group_max));
  return settings;
}

ShareGroupSettings share_group_settings(const BrokerConfig& config) {
  return {.session_timeout_ms = config.group_share_session_timeout_ms,
          .heartbeat_interval_ms = config.group_share_heartbeat_interval_ms,
          .assignment_interval_ms = config.group_share_assignment_interval_ms,
          .session_timeout_bounds = group_bounds(config, "share", "session.timeout.ms"),
          .heartbeat_interval_bounds = group_bounds(config, "share", "heartbeat.interval.ms"),
          .assignment_interval_bounds = group_bounds(config, "share", "assignment.interval.ms"),
          .max_size = config.group_share_max_size};
}

}  // namespace

GroupSettings group_settings(const BrokerConfig& config, const Node& node) {
  GroupSettings settings;
  settings.initial_rebalance_delay_ms = config.group_initial_rebalance_delay_ms;
  settings.min_session_timeout_ms = config.group_min_session_timeout_ms;
  settings.max_session_timeout_ms = config.group_max_session_timeout_ms;
  settings.max_size = config.group_max_size;
  settings.offset_metadata_max_bytes = config.offset_metadata_max_bytes;
  settings.offsets_retention_ms = config.offsets_retention_minutes * 60'000;
  settings.offsets_retention_check_interval_ms = config.offsets_retention_check_interval_ms;
  settings.bytes_max = config.coordinator_bytes_max.value_or(settings.bytes_max);
  settings.streams = streams_group_settings(config);
  settings.consumer = consumer_group_settings(config);
  settings.share = share_group_settings(config);
  settings.image = [&node]() -> const MetadataImage& { return node.image(); };
  return settings;
}

TransactionSettings transaction_settings(const BrokerConfig& config, Node& node) {
  TransactionSettings settings;
  settings.max_timeout_ms = config.transaction_max_timeout_ms;
  settings.two_phase_commit = config.transaction_two_phase_commit_enable;
  settings.timeout_check_interval_ms =
      config.transaction_abort_timed_out_transaction_cleanup_interval_ms;
  settings.expiration_ms = config.transactional_id_expiration_ms;
  settings.expiry_check_interval_ms =
      config.transaction_remove_expired_transaction_cleanup_interval_ms;
  settings.bytes_max = config.coordinator_bytes_max.value_or(settings.bytes_max);
  settings.started_ms = node.now_ms();
  settings.new_producer_id = [&node] { return node.producer_ids().take(); };
  settings.version = [&node] { return node.image().feature_level("transaction.version"); };
  return settings;
}

ShareStateContext share_state_context(const BrokerConfig& config, const Node& node) {
  return {.updates_per_snapshot = config.share_coordinator_snapshot_update_records_per_snapshot,
          .bytes_max = config.coordinator_bytes_max.value_or(share_state_bytes_max),
          .exists = [&node](const TopicIdPartition& id) {
            const TopicImage* topic = node.image().topic(id.topic_id);
            return topic != nullptr && topic->partition(id.partition) != nullptr;
          }};
}

DeliverySettings delivery_settings(const BrokerConfig& config) {
  return {.lock_duration_ms = config.group_share_record_lock_duration_ms,
          .delivery_count_limit = config.group_share_delivery_count_limit,
          .record_locks_max = config.group_share_partition_max_record_locks,
          .lock_duration_bounds = group_bounds(config, "share", "record.lock.duration.ms"),
          .delivery_count_bounds = group_bounds(config, "share", "delivery.count.limit"),
          .record_locks_bounds = group_bounds(config, "share", "partition.max.record.locks")};
}

CoordinatorWrites group_writes(const BrokerConfig& config) {
  return {.codec = codec_with_id(config.offsets_topic_compression_codec).value(),
          .linger_ms = config.group_coordinator_append_linger_ms,
          .timeout_ms = config.offsets_commit_timeout_ms};
}

CoordinatorWrites share_state_writes(const BrokerConfig& config) {
  return {.codec = codec_with_id(config.share_coordinator_state_topic_compression_codec).value(),
          .linger_ms = config.share_coordinator_append_linger_ms,
          .timeout_ms = config.share_coordinator_write_timeout_ms};
}

}  // namespace kafka
