// The configurations of groups and of client metrics subscriptions.
#include "broker/config/tables/rows.h"

namespace kafka {

using enum ConfigType;
using enum ConfigScope;

constexpr ConfigDef group_config_rows_table[] = {
    {"consumer.assignment.interval.ms", Int, "1000", at_least(0), ClusterWide,
     "The minimum time between two assignments of this consumer group."},
    {"consumer.assignor.offload.enable", Boolean, "true", any_value(), ClusterWide,
     "Whether Apache Kafka computes assignments on a background thread.", internal_row},
    {"consumer.heartbeat.interval.ms", Int, "5000", at_least(1), ClusterWide,
     "How often members of this consumer group are told to send heartbeats."},
    {"consumer.session.timeout.ms", Int, "45000", at_least(1), ClusterWide,
     "A member of this consumer group that sends no heartbeat for this long is removed."},
    {"errors.deadletterqueue.copy.record.enable", Boolean, "false", any_value(), ClusterWide,
     "Whether a dead letter of this share group holds a copy of the record. Otherwise it only has "
     "headers that say where the record is."},
    {"errors.deadletterqueue.topic.name", String, "", any_value(), ClusterWide,
     "The topic that gets a dead letter for each record that this share group rejects or delivers "
     "too often. Empty writes none."},
    {"share.assignment.interval.ms", Int, "1000", at_least(0), ClusterWide,
     "The minimum time between two assignments of this share group."},
    {"share.assignor.offload.enable", Boolean, "true", any_value(), ClusterWide,
     "Whether Apache Kafka computes assignments on a background thread.", internal_row},
    {"share.auto.offset.reset", String, "latest", offset_reset_policy(), ClusterWide,
     "Where this share group begins to read: earliest, latest, or by_duration with a duration such "
     "as PT1H, which goes back that far."},
    {"share.delivery.count.limit", Int, "5", at_least(2), ClusterWide,
     "How many times a record is delivered before it is archived as undeliverable."},
    {"share.heartbeat.interval.ms", Int, "5000", at_least(1), ClusterWide,
     "How often members of this share group are told to send heartbeats."},
    {"share.isolation.level", String, "read_uncommitted",
     one_of("read_committed, read_uncommitted"), ClusterWide,
     "Whether this share group reads records of open and aborted transactions: read_uncommitted or "
     "read_committed."},
    {"share.partition.max.record.locks", Int, "2000", at_least(100), ClusterWide,
     "How many records of a partition may be acquired and not yet acknowledged."},
    {"share.record.lock.duration.ms", Int, "30000", at_least(1000), ClusterWide,
     "How long a consumer holds the lock on a record before the broker can deliver the record "
     "again."},
    {"share.renew.acknowledge.enable", Boolean, "true", any_value(), ClusterWide,
     "Whether a consumer may ask to keep a record for longer."},
    {"share.session.timeout.ms", Int, "45000", at_least(1), ClusterWide,
     "A member of this share group that sends no heartbeat for this long is removed."},
    {"streams.acceptable.recovery.lag", Long, "10000", at_least(0), ClusterWide,
     "How many offsets a task's state may be behind and still count as caught up.", internal_row},
    {"streams.assignment.interval.ms", Int, "1000", at_least(0), ClusterWide,
     "The minimum time between two assignments of this streams group."},
    {"streams.assignor.name", String, no_value, any_value(), ClusterWide,
     "The assignor of this streams group, one of group.streams.assignors."},
    {"streams.assignor.offload.enable", Boolean, "true", any_value(), ClusterWide,
     "Whether Apache Kafka computes assignments on a background thread.", internal_row},
    {"streams.heartbeat.interval.ms", Int, "5000", at_least(1), ClusterWide,
     "How often members of this streams group are told to send heartbeats."},
    {"streams.initial.rebalance.delay.ms", Int, "3000", at_least(0), ClusterWide,
     "How long this streams group waits for more members, when it was empty, before its first "
     "assignment."},
    {"streams.num.standby.replicas", Int, "0", at_least(0), ClusterWide,
     "How many standby replicas of each task's state this streams group keeps."},
    {"streams.num.warmup.replicas", Int, "2", at_least(0), ClusterWide,
     "How many warm-up tasks this streams group may have at a time.", internal_row},
    {"streams.rack.aware.assignment.tags", List, "", list_of(), ClusterWide,
     "The client tags that every member of this streams group is expected to send."},
    {"streams.session.timeout.ms", Int, "45000", at_least(1), ClusterWide,
     "A member of this streams group that sends no heartbeat for this long is removed."},
    {"streams.task.offset.interval.ms", Int, "60000", at_least(1), ClusterWide,
     "How often members of this streams group report the offsets of their tasks.", internal_row},
};

constexpr ConfigDef client_metrics_rows_table[] = {
    {"interval.ms", Int, "300000", any_value(), ClusterWide,
     "How often clients push their metrics."},
    {"match", List, "", list_of(), ClusterWide,
     "Which clients push: pairs of attribute and regular expression, such as client_id=app-.*. "
     "Empty matches all."},
    {"metrics", List, "", list_of(), ClusterWide,
     "The prefixes of the metrics that clients push. Empty asks for none, * for all."},
};

std::span<const ConfigDef> group_config_rows() {
  return group_config_rows_table;
}

std::span<const ConfigDef> client_metrics_rows() {
  return client_metrics_rows_table;
}

}  // namespace kafka
