// The configurations of a topic. Their defaults are those of the broker configurations they are
// synonyms of (synonyms.cc).
#include "broker/config/tables/rows.h"

namespace kafka {

using enum ConfigType;
using enum ConfigScope;

constexpr ConfigDef topic_rows_table[] = {
    {"cleanup.policy", List, "delete", list_of("compact, delete"), ClusterWide,
     "What happens to old records: delete removes segments by age and size, compact keeps the last "
     "record of each key, both together do both. Empty keeps everything."},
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
    {"delete.retention.ms", Long, "86400000", at_least(0), ClusterWide,
     "How long a tombstone stays readable after compaction first reaches it. A consumer that takes "
     "longer to read the log from the beginning may miss a deletion."},
    {"errors.deadletterqueue.group.enable", Boolean, "false", any_value(), ClusterWide,
     "Whether share groups may write their dead letters to this topic."},
    {"file.delete.delay.ms", Long, "60000", at_least(0), ClusterWide,
     "How long the files of a deleted segment stay, renamed, before they are removed, so that "
     "readers can finish."},
    {"flush.messages", Long, "9223372036854775807", at_least(1), ClusterWide,
     "The broker syncs a partition to disk after this many records. You rarely need this: "
     "replication makes records durable."},
    {"flush.ms", Long, "9223372036854775807", at_least(0), ClusterWide,
     "Records are synced to disk after this long. You rarely need this: replication makes records "
     "durable."},
    {"follower.replication.throttled.replicas", List, "", replica_list(), ClusterWide,
     "The replicas whose fetching is throttled, as partition:broker pairs, or * for all."},
    {"leader.replication.throttled.replicas", List, "", replica_list(), ClusterWide,
     "The replicas whose serving of followers is throttled, as partition:broker pairs, or * for "
     "all."},
    {"index.interval.bytes", Int, "4096", at_least(0), ClusterWide,
     "An entry goes into the offset index after this many bytes of records. Smaller finds a record "
     "faster and makes the index larger."},
    {"internal.segment.bytes", Int, no_value, any_value(), ClusterWide,
     "A segment size below what segment.bytes allows. For tests.", internal_row},
    {"local.retention.bytes", Long, "-2", at_least(-2), ClusterWide,
     "How many bytes that are in remote storage also stay on local disk. -2 means the same as "
     "retention.bytes."},
    {"local.retention.ms", Long, "-2", at_least(-2), ClusterWide,
     "How long segments that are in remote storage also stay on local disk. -2 means the same as "
     "retention.ms."},
    {"max.compaction.lag.ms", Long, "9223372036854775807", at_least(1), ClusterWide,
     "A record that waits for longer than this makes its log due for compaction, whatever the "
     "ratio."},
    {"max.decompressed.message.bytes", Int, "2147483639", between(1, 2147483639), ClusterWide,
     "The largest record that the broker accepts in a compressed batch, measured after "
     "decompression."},
    {"max.message.bytes", Int, "1048588", at_least(0), ClusterWide,
     "The largest record batch that the broker accepts, measured after compression."},
    {"message.timestamp.after.max.ms", Long, "3600000", at_least(0), ClusterWide,
     "A record whose producer's timestamp is further in the future than this is rejected. Not "
     "applied to LogAppendTime."},
    {"message.timestamp.before.max.ms", Long, "9223372036854775807", at_least(0), ClusterWide,
     "A record whose producer's timestamp is further in the past than this is rejected. Not "
     "applied to LogAppendTime."},
    {"message.timestamp.type", String, "CreateTime", one_of("CreateTime, LogAppendTime"),
     ClusterWide,
     "Whether a record keeps the time its producer gave it (CreateTime) or gets the time of its "
     "append (LogAppendTime)."},
    {"min.cleanable.dirty.ratio", Double, "0.5", between(0, 1), ClusterWide,
     "The log is compacted when its uncompacted part is at least this fraction of it. The minimum "
     "and maximum compaction lags can override the ratio."},
    {"min.compaction.lag.ms", Long, "0", at_least(0), ClusterWide,
     "A record stays as it is for at least this long before compaction may drop it."},
    {"min.insync.replicas", Int, "1", at_least(1), ClusterWide,
     "How many replicas, the leader among them, must be in sync for a write with acks=all. With "
     "fewer, the broker rejects the write."},
    {"preallocate", Boolean, "false", any_value(), ClusterWide,
     "Give a new segment file its full size at once."},
    {"remote.copy.lag.bytes", Long, "-1", at_least(-1), ClusterWide,
     "How many bytes must follow a segment before it is copied to remote storage. -1 means the "
     "local retention size."},
    {"remote.copy.lag.ms", Long, "0", at_least(-1), ClusterWide,
     "How old a segment must be before it is copied to remote storage. -1 means the local "
     "retention time."},
    {"remote.log.copy.disable", Boolean, "false", any_value(), ClusterWide,
     "Whether a tiered topic stops copying segments to remote storage. Remote segments stay "
     "readable until they expire, and local retention no longer applies."},
    {"remote.log.delete.on.disable", Boolean, "false", any_value(), ClusterWide,
     "Whether what is in remote storage is deleted when remote storage is switched off for the "
     "topic."},
    {"remote.storage.enable", Boolean, "false", any_value(), ClusterWide,
     "Whether closed segments of the topic are moved to remote storage (tiered storage)."},
    {"retention.bytes", Long, "-1", any_value(), ClusterWide,
     "The size of a partition above which its oldest segments are deleted. -1 sets no limit."},
    {"retention.ms", Long, "604800000", at_least(-1), ClusterWide,
     "How long a closed segment is kept after its newest record. -1 keeps it forever."},
    {"segment.bytes", Int, "1073741824", at_least(1048576), ClusterWide,
     "The size at which a partition rolls a new segment file."},
    {"segment.index.bytes", Int, "10485760", at_least(4), ClusterWide,
     "The maximum size of an index file. When an index is full, the partition rolls a new "
     "segment."},
    {"segment.jitter.ms", Long, "0", at_least(0), ClusterWide,
     "The maximum random time subtracted from segment.ms, so that segments do not all roll at "
     "once."},
    {"segment.ms", Long, "604800000", at_least(1), ClusterWide,
     "The age at which a partition rolls a new segment, if the active one has records."},
    {"unclean.leader.election.enable", Boolean, "false", any_value(), ClusterWide,
     "Whether a replica that is not in sync may become leader when none that is in sync is left. "
     "This keeps the partition writable, but can lose acknowledged records."},
};

std::span<const ConfigDef> topic_rows() {
  return topic_rows_table;
}

}  // namespace kafka
