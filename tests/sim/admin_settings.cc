#include "tests/sim/admin_settings.h"

namespace kafka::sim {

std::string AdminSetting::draw_value(World& world) const {
  return choices.empty() ? std::to_string(world.between(min, max))
                         : std::string(choices[world.random().below(choices.size())]);
}

// A setting with several rows is changed more often.
const std::vector<AdminSetting>& admin_settings() {
  using enum SettingScope;
  static const std::vector<AdminSetting> all = {
      {Topic, "segment.ms", 2'000, 60'000},
      {Topic, "segment.jitter.ms", 0, 1'000},
      {Topic, "segment.bytes", 1 << 20, 2 << 20},
      {Topic, "segment.index.bytes", 200, 10'000},
      {Topic, "index.interval.bytes", 0, 4'096},
      {Topic, "flush.messages", 20, 1'000},
      {Topic, "flush.ms", 500, 10'000},
      {Topic, "file.delete.delay.ms", 0, 5'000},
      {Topic, "max.message.bytes", 100'000, 1'000'000},
      {Topic, "compression.type", 0, 0, {"producer", "uncompressed", "lz4", "snappy"}},
      {Topic, "message.timestamp.type", 0, 0, {"CreateTime", "LogAppendTime"}},
      {Topic, "leader.replication.throttled.replicas", 0, 0, {"*"}},
      {Topic, "follower.replication.throttled.replicas", 0, 0, {"*"}},
      {CompactedTopic, "cleanup.policy", 0, 0, {"delete"}},
      {CompactedTopic, "cleanup.policy", 0, 0, {"compact"}},
      {CompactedTopic, "cleanup.policy", 0, 0, {"compact"}},
      {CompactedTopic, "cleanup.policy", 0, 0, {"compact,delete"}},
      {CompactedTopic, "segment.ms", 500, 3'000},
      {CompactedTopic, "delete.retention.ms", 0, 3'000},
      {CompactedTopic, "min.cleanable.dirty.ratio", 0, 0, {"0", "0.1", "0.5"}},
      {CompactedTopic, "min.compaction.lag.ms", 0, 2'000},
      {CompactedTopic, "max.compaction.lag.ms", 2'000, 20'000},
      {Broker, "log.cleaner.backoff.ms", 100, 1'000},
      {Broker, "log.cleaner.threads", 1, 2},
      {Broker, "log.cleaner.dedupe.buffer.size", 4 << 20, 128 << 20},
      {Broker, "log.cleaner.io.buffer.size", 128 << 10, 1 << 20},
      {Broker, "log.cleaner.min.cleanable.ratio", 0, 0, {"0.01", "0.1", "0.5"}},
      {Broker, "log.roll.ms", 3'000, 120'000},
      {Broker, "log.segment.delete.delay.ms", 0, 5'000},
      {Broker, "num.replica.fetchers", 2, 2},  // one step may at most double or halve it
      {Broker, "group.consumer.assignment.interval.ms", 0, 500},
      {Throttle, "log.cleaner.io.max.bytes.per.second", 5'000, 100'000},
      {Throttle, "replica.alter.log.dirs.io.max.bytes.per.second", 100, 5'000},
      {Throttle, "leader.replication.throttled.rate", 2'000, 50'000},
      {Throttle, "follower.replication.throttled.rate", 2'000, 50'000},
  };
  return all;
}

}  // namespace kafka::sim
