// Where partitions are kept, how segments roll, expire and are compacted.
#include "broker/config/tables/rows.h"

namespace kafka {

using enum ConfigType;
using enum ConfigScope;

constexpr ConfigDef log_rows_table[] = {
    {"log.dirs", List, no_value, filled_list_of(), ReadOnly,
     "The directories, separated by commas, that partitions are kept in. A new partition goes to "
     "the directory with the fewest partitions. Defaults to log.dir."},
    {"log.dir", List, "/tmp/kafka-logs", filled_list_of(), ReadOnly,
     "The directories that partitions are kept in if log.dirs is not set."},
    {"cordoned.log.dirs", List, "", list_of(), PerBroker,
     "Log directories that get no new partitions; * means all of them. Their existing partitions "
     "are served as before."},
    {"log.dir.failure.timeout.ms", Long, "30000", at_least(1), ReadOnly,
     "A broker that cannot tell the controller about a failed log directory for this long stops."},
    {"num.recovery.threads.per.data.dir", Int, "2", at_least(1), ClusterWide,
     "How many logs of a directory may be recovered at a time at start, and flushed at a time at "
     "shutdown."},
    {"num.replica.alter.log.dirs.threads", Int, no_value, any_value(), ReadOnly,
     "How many threads move replicas between log directories. Defaults to one per directory."},
    {"log.segment.bytes", Int, "1073741824", at_least(1048576), ClusterWide,
     "The size at which a partition rolls a new segment file."},
    {"log.roll.ms", Long, no_value, any_value(), ClusterWide,
     "The age at which a partition rolls a new segment, if the active one has records. If not set, "
     "log.roll.hours is used."},
    {"log.roll.hours", Int, "168", at_least(1), ReadOnly,
     "The age in hours at which a partition rolls a new segment. Used if log.roll.ms is not set."},
    {"log.roll.jitter.ms", Long, no_value, any_value(), ClusterWide,
     "The maximum random time subtracted from log.roll.ms, so that segments do not all roll at "
     "once. If not set, log.roll.jitter.hours is used."},
    {"log.roll.jitter.hours", Int, "0", at_least(0), ReadOnly,
     "The maximum random time in hours subtracted from the roll time. Used if log.roll.jitter.ms "
     "is not set."},
    {"log.retention.ms", Long, no_value, any_value(), ClusterWide,
     "How long a closed segment is kept after its newest record. -1 keeps it forever. If not set, "
     "log.retention.minutes is used."},
    {"log.retention.minutes", Int, no_value, any_value(), ReadOnly,
     "The retention time in minutes. Used if log.retention.ms is not set. If neither is set, "
     "log.retention.hours is used."},
    {"log.retention.hours", Int, "168", any_value(), ReadOnly,
     "The retention time in hours. Used if neither log.retention.ms nor log.retention.minutes is "
     "set."},
    {"log.retention.bytes", Long, "-1", any_value(), ClusterWide,
     "The size of a partition above which its oldest segments are deleted. -1 sets no limit."},
    {"log.retention.check.interval.ms", Long, "300000", at_least(1), ReadOnly,
     "How often the broker checks for segments that are due for deletion."},
    {"log.segment.delete.delay.ms", Long, "60000", at_least(0), ClusterWide,
     "How long the files of a deleted segment stay, renamed, before they are removed, so that "
     "readers can finish."},
    {"log.cleanup.policy", List, "delete", list_of("compact, delete"), ClusterWide,
     "What happens to old records: delete removes segments by age and size, compact keeps the last "
     "record of each key, both together do both. Empty keeps everything."},
    {"log.index.interval.bytes", Int, "4096", at_least(0), ClusterWide,
     "An entry goes into the offset index after this many bytes of records. Smaller finds a record "
     "faster and makes the index larger."},
    {"log.index.size.max.bytes", Int, "10485760", at_least(4), ClusterWide,
     "The maximum size of an index file. When an index is full, the partition rolls a new "
     "segment."},
    {"log.flush.interval.messages", Long, "9223372036854775807", at_least(1), ClusterWide,
     "The broker syncs a partition to disk after this many records. You rarely need this: "
     "replication makes records durable."},
    {"log.flush.interval.ms", Long, no_value, any_value(), ClusterWide,
     "Records of a partition are synced to disk after this long. If not set, "
     "log.flush.scheduler.interval.ms is used."},
    {"log.flush.scheduler.interval.ms", Long, "9223372036854775807", any_value(), ReadOnly,
     "How often the broker checks for records that are due to be synced."},
    {"log.flush.offset.checkpoint.interval.ms", Int, "60000", at_least(0), ReadOnly,
     "How often the broker checkpoints the recovery point of each log. Recovery after a crash "
     "starts from that offset."},
    {"log.flush.start.offset.checkpoint.interval.ms", Int, "60000", at_least(0), ReadOnly,
     "How often the broker checkpoints each log start offset, so that deleted records stay deleted "
     "after a restart."},
    {"log.preallocate", Boolean, "false", any_value(), ClusterWide,
     "Give a new segment file its full size at once."},
    {"log.message.timestamp.type", String, "CreateTime", one_of("CreateTime, LogAppendTime"),
     ClusterWide,
     "Whether a record keeps the time its producer gave it (CreateTime) or gets the time of its "
     "append (LogAppendTime)."},
    {"log.message.timestamp.before.max.ms", Long, "9223372036854775807", at_least(0), ClusterWide,
     "A record whose producer's timestamp is further in the past than this is rejected. Not "
     "applied to LogAppendTime."},
    {"log.message.timestamp.after.max.ms", Long, "3600000", at_least(0), ClusterWide,
     "A record whose producer's timestamp is further in the future than this is rejected. Not "
     "applied to LogAppendTime."},
    {"message.max.bytes", Int, "1048588", at_least(0), ClusterWide,
     "The largest record batch that the broker accepts, measured after compression."},
    {"max.decompressed.message.bytes", Int, "2147483639", between(1, 2147483639), ClusterWide,
     "The largest record that the broker accepts in a compressed batch, measured after "
     "decompression."},
    {"compression.type", String, "producer",
     one_of("uncompressed, zstd, lz4, snappy, gzip, producer"), ClusterWide,
     "How batches are stored: producer keeps the producer's codec, uncompressed decompresses them, "
     "a codec's name re-encodes those that use another one."},
    {"compression.gzip.level", Int, "-1", gzip_level(), ClusterWide,
     "The compression level of gzip when compression.type is gzip: 1 is fast, 9 is small, -1 is "
     "the library's default."},
    {"compression.lz4.level", Int, "9", between(1, 17), ClusterWide,
     "The compression level of lz4 when compression.type is lz4: larger is slower and smaller."},
    {"compression.zstd.level", Int, "3", between(-131072, 22), ClusterWide,
     "The compression level of zstd when compression.type is zstd: larger is slower and smaller, "
     "negative levels are the fastest."},
    {"log.cleaner.enable", Boolean, "true", any_value(), ReadOnly,
     "Whether compaction runs at all. Leave it on: __consumer_offsets grows without bound "
     "otherwise."},
    {"log.cleaner.threads", Int, "1", at_least(0), ClusterWide,
     "0 stops compaction. Apache Kafka compacts this many partitions at a time; this broker "
     "compacts one at a time."},
    {"log.cleaner.backoff.ms", Long, "15000", at_least(0), ClusterWide,
     "How long the log cleaner sleeps when no partition needs compaction."},
    {"log.cleaner.dedupe.buffer.size", Long, "134217728", any_value(), ClusterWide,
     "The memory for the map of key to newest offset that compaction builds, over all its "
     "threads."},
    {"log.cleaner.io.buffer.size", Int, "524288", at_least(0), ClusterWide,
     "The memory that compaction reads and writes through, over all its threads."},
    {"log.cleaner.io.buffer.load.factor", Double, "0.9", any_value(), ClusterWide,
     "How full the map of keys may become. Fuller covers more of the log in one pass, at the price "
     "of collisions."},
    {"log.cleaner.io.max.bytes.per.second", Double, "1.7976931348623157E308", any_value(),
     ClusterWide,
     "Compaction is slowed down so that it reads and writes no more than this on average."},
    {"log.cleaner.min.cleanable.ratio", Double, "0.5", between(0, 1), ClusterWide,
     "A log is compacted when its uncompacted part is at least this fraction of it. The minimum "
     "and maximum compaction lags can override the ratio."},
    {"log.cleaner.min.compaction.lag.ms", Long, "0", at_least(0), ClusterWide,
     "A record stays as it is for at least this long before compaction may drop it."},
    {"log.cleaner.max.compaction.lag.ms", Long, "9223372036854775807", at_least(1), ClusterWide,
     "A record that waits for longer than this makes its log due for compaction, whatever the "
     "ratio."},
    {"log.cleaner.delete.retention.ms", Long, "86400000", at_least(0), ClusterWide,
     "How long a tombstone stays readable after compaction first reaches it. A consumer that takes "
     "longer to read the log from the beginning may miss a deletion."},
    {"log.local.retention.ms", Long, "-2", at_least(-2), ClusterWide,
     "How long segments that are in remote storage also stay on local disk. -2 means the same as "
     "log.retention.ms."},
    {"log.local.retention.bytes", Long, "-2", at_least(-2), ClusterWide,
     "How many bytes that are in remote storage also stay on local disk. -2 means the same as "
     "log.retention.bytes."},
    {"log.initial.task.delay.ms", Long, "30000", at_least(0), ReadOnly,
     "How long after start the periodic tasks of the logs begin. For tests.", internal_row},
    {"producer.id.expiration.ms", Int, "86400000", at_least(1), ClusterWide,
     "A partition forgets an idle idempotent producer after this long; its next batch may then "
     "start at any sequence number."},
    {"producer.id.expiration.check.interval.ms", Int, "600000", at_least(1), ReadOnly,
     "How often the broker checks for expired producer ids.", internal_row},
};

std::span<const ConfigDef> log_rows() {
  return log_rows_table;
}

}  // namespace kafka
