// In-sync replicas, followers and fetches.
#include "broker/config/tables/rows.h"

namespace kafka {

using enum ConfigType;
using enum ConfigScope;

constexpr ConfigDef replication_rows_table[] = {
    {"min.insync.replicas", Int, "1", at_least(1), ClusterWide,
     "How many replicas, the leader among them, must be in sync for a write with acks=all. With "
     "fewer, the broker rejects the write."},
    {"unclean.leader.election.enable", Boolean, "false", any_value(), ClusterWide,
     "Whether a replica that is not in sync may become leader when none that is in sync is left. "
     "This keeps the partition writable, but can lose acknowledged records."},
    {"unclean.leader.election.interval.ms", Long, "300000", at_least(1), ReadOnly,
     "How often the controller looks for partitions without a leader that an unclean election "
     "could help.",
     internal_row},
    {"auto.leader.rebalance.enable", Boolean, "true", any_value(), ReadOnly,
     "Whether leadership automatically returns to the preferred replica of a partition once it is "
     "in sync again."},
    {"leader.imbalance.check.interval.seconds", Long, "300", at_least(1), ReadOnly,
     "How often the controller looks for partitions whose leader is not the preferred replica."},
    {"replica.lag.time.max.ms", Long, "30000", any_value(), ReadOnly,
     "A follower that has not caught up with the end of the leader's log for this long leaves the "
     "in-sync replicas."},
    {"replica.fetch.max.bytes", Int, "1048576", at_least(0), ReadOnly,
     "How much a follower asks for per partition. A single larger batch is still sent whole."},
    {"replica.fetch.response.max.bytes", Int, "10485760", at_least(0), ReadOnly,
     "How much a follower asks for in all per fetch. A single larger batch is still sent whole."},
    {"replica.fetch.min.bytes", Int, "1", any_value(), ReadOnly,
     "A leader answers a follower's fetch once this many bytes are available, or "
     "replica.fetch.wait.max.ms has passed."},
    {"replica.fetch.wait.max.ms", Int, "500", any_value(), ReadOnly,
     "How long a leader may hold a follower's fetch when there is nothing new. Keep it below "
     "replica.lag.time.max.ms, or idle partitions lose followers."},
    {"replica.fetch.backoff.ms", Int, "1000", at_least(0), ReadOnly,
     "How long a follower waits before it retries a partition whose fetch failed."},
    {"replica.socket.timeout.ms", Int, "30000", any_value(), ReadOnly,
     "How long a follower waits for an answer from the leader. At least "
     "replica.fetch.wait.max.ms."},
    {"replica.socket.receive.buffer.bytes", Int, "65536", any_value(), ReadOnly,
     "The size of the kernel's receive buffer of a follower's connection to a leader. If it is "
     "-1 or not set, the operating system chooses."},
    {"replica.high.watermark.checkpoint.interval.ms", Long, "5000", any_value(), ReadOnly,
     "How often the broker checkpoints the high watermark of each partition."},
    {"replica.selector.class", String, no_value, any_value(), ReadOnly,
     "A class that picks the replica a consumer should read from. If not set, consumers read "
     "from the leader. This broker has Apache Kafka's RackAwareReplicaSelector, and refuses "
     "other classes."},
    {"num.replica.fetchers", Int, "1", at_least(1), ClusterWide,
     "How many fetches run in parallel from each other broker."},
    {"fetch.max.bytes", Int, "57671680", at_least(1024), ReadOnly,
     "The most bytes of records that one fetch returns, whatever the client asks for. A single "
     "larger batch is still sent whole."},
    {"fetch.purgatory.purge.interval.requests", Int, "1000", any_value(), ReadOnly,
     "How often, in requests, Apache Kafka purges its fetch purgatory."},
    {"producer.purgatory.purge.interval.requests", Int, "1000", any_value(), ReadOnly,
     "How often, in requests, Apache Kafka purges its produce purgatory."},
    {"delete.records.purgatory.purge.interval.requests", Int, "1", any_value(), ReadOnly,
     "How often, in requests, Apache Kafka purges its DeleteRecords purgatory."},
    {"share.fetch.purgatory.purge.interval.requests", Int, "1000", any_value(), ReadOnly,
     "How often, in requests, Apache Kafka purges its share fetch purgatory."},
    {"max.incremental.fetch.session.cache.slots", Int, "1000", at_least(0), ReadOnly,
     "How many incremental fetch sessions are kept. When all are in use, a new client gets none "
     "and sends full requests."},
};

std::span<const ConfigDef> replication_rows() {
  return replication_rows_table;
}

}  // namespace kafka
