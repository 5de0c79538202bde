// The settings that this broker accepts but does not use, each with the reason. Apache Kafka also
// ignores the settings of a disabled feature, such as remote.* without tiered storage.
#include <algorithm>

#include "broker/config/support.h"

namespace kafka {
namespace {

struct WithoutMeaning {
  std::string_view names;  // Names separated by ", ". A final * matches any suffix.
  std::string_view why;
};

constexpr WithoutMeaning rows_without_meaning[] = {
    {"background.threads, group.coordinator.background.threads, group.coordinator.threads, "
     "num.io.threads, num.network.threads, num.recovery.threads.per.data.dir, "
     "num.replica.alter.log.dirs.threads, share.coordinator.threads",
     "one thread does this work, and there are no thread pools"},
    {"consumer.assignor.offload.enable, share.assignor.offload.enable, "
     "streams.assignor.offload.enable, group.consumer.assignor.offload.enable, "
     "group.share.assignor.offload.enable, group.streams.assignor.offload.enable",
     "one thread computes all assignments"},
    {"streams.assignor.name", "sticky is the only assignor"},
    {"group.streams.max.warmup.replicas, group.streams.num.warmup.replicas, "
     "streams.num.warmup.replicas",
     "the assignor sticky assigns no warm-up tasks"},
    {"group.coordinator.cached.buffer.max.bytes, offsets.load.buffer.size, "
     "share.coordinator.cached.buffer.max.bytes, share.coordinator.load.buffer.size, "
     "transaction.state.log.load.buffer.size",
     "coordinators keep no buffers"},
    {"queued.max.requests", "the thread that reads a request handles it, so there is no queue"},
    {"delete.records.purgatory.purge.interval.requests, fetch.purgatory.purge.interval.requests, "
     "producer.purgatory.purge.interval.requests, share.fetch.purgatory.purge.interval.requests",
     "each request leaves the purgatory when it finishes"},
    {"kafka.metrics.*, metric.reporters, metrics.*", "there is no JMX and no metrics reporter"},
    {"interval.ms, match, metrics, telemetry.max.bytes",
     "clients push metrics only to a broker with a metrics reporter"},
    {"controller.performance.*", "every event that takes longer than 100 ms is logged"},
    {"ssl.keymanager.algorithm, ssl.provider, ssl.secure.random.implementation, "
     "ssl.trustmanager.algorithm",
     "it chooses a part of the JVM, and this broker uses OpenSSL"},
    {"ssl.keystore.type, ssl.truststore.type", "the content of a store tells its format"},
    {"sasl.client.callback.handler.class, sasl.login.class",
     "it names a Java class, so a node that uses SASL refuses it"},
    {"sasl.kerberos.*", "the mechanism GSSAPI is refused"},
    {"sasl.oauthbearer.assertion.*", "a node asks for its token with a client id and a secret"},
    {"sasl.login.refresh.buffer.seconds, sasl.login.refresh.min.period.seconds, "
     "sasl.login.refresh.window.jitter",
     "sasl.login.refresh.window.factor alone says when a node asks for its next token"},
    {"early.start.listeners",
     "the controllers' listeners always start before the ACLs are loaded, and no others do"},
    {"follower.fetch.last.tiered.offset.enable, local.retention.*, log.local.retention.*, "
     "log.remote.*, remote.*",
     "tiered storage is refused"},
    {"unstable.feature.versions.enable", "there are no feature levels in development"},
    {"log.preallocate, preallocate",
     "segment files grow as they are written; on Linux, Apache Kafka reserves no disk space "
     "either"},
    {"group.consumer.regex.refresh.interval.ms",
     "regular expressions are matched again whenever a topic is created or deleted"},
    {"group.share.initialize.retry.interval.ms",
     "the coordinator retries with the group's next heartbeat"},
    {"share.coordinator.cold.partition.snapshot.interval.ms",
     "the coordinator writes these snapshots whenever it prunes __share_group_state"},
    {"internal.metadata.delete.delay.millis, internal.metadata.max.batch.size.in.bytes",
     "it exists for Apache Kafka's own tests"},
};

bool is_among(std::string_view name, std::string_view names) {
  while (!names.empty()) {
    const std::string_view one = names.substr(0, names.find(", "));
    names.remove_prefix(std::min(one.size() + 2, names.size()));
    if (one.ends_with('*') ? name.starts_with(one.substr(0, one.size() - 1)) : name == one) {
      return true;
    }
  }
  return false;
}

}  // namespace

std::optional<std::string_view> no_effect_reason(std::string_view name) {
  for (const WithoutMeaning& row : rows_without_meaning) {
    if (is_among(name, row.names)) {
      return row.why;
    }
  }
  return std::nullopt;
}

}  // namespace kafka
