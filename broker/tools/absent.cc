// Scripts of Apache Kafka that are not tools here: what went with ZooKeeper, and what is not built.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "broker/tools/tools.h"

namespace kafka {

namespace {

struct Absent {
  std::string_view name;
  std::string_view instead;  // completes "<name>.sh: "
};

constexpr auto zookeeper_scripts = std::to_array<Absent>({
    {"zookeeper-security-migration",
     "Kafka has run without ZooKeeper since 4.0; permissions are set by bin/kafka-acls.sh there"},
    {"kafka-preferred-replica-election",
     "its successor in Kafka is bin/kafka-leader-election.sh --election-type preferred"},
    {"kafka-consumer-offset-checker",
     "its successor in Kafka is bin/kafka-consumer-groups.sh --describe --group GROUP"},
    {"kafka-simple-consumer-shell",
     "its successor in Kafka is bin/kafka-console-consumer.sh --partition 0 --offset earliest"},
    {"kafka-mirror-maker",
     "its successor in Kafka is bin/connect-mirror-maker.sh, which is not part of this "
     "distribution"},
});

constexpr auto not_built = std::to_array<Absent>({
    {"connect-internal-topics", "the creation of Kafka Connect's topics ahead of its start"},
    {"connect-mirror-maker", "MirrorMaker"},
    {"connect-plugin-path", "the list of Kafka Connect's plugins"},
    {"kafka-client-metrics", "client metrics subscriptions"},
    {"kafka-e2e-latency", "performance tests of clients"},
    {"kafka-jmx", "JMX"},
    {"kafka-metadata-shell", "the metadata shell (kafka-dump-log.sh prints the same records)"},
    {"kafka-replica-verification", "the comparison of replicas"},
    {"kafka-share-consumer-perf-test", "performance tests of share groups"},
    {"kafka-verifiable-share-consumer", "system tests of clients"},
    {"trogdor", "fault injection of Kafka's own system tests"},
});

}  // namespace

bool explain_absent_tool(std::string_view name, const Words&) {
  if (const auto* found = std::ranges::find(zookeeper_scripts, name, &Absent::name);
      found != zookeeper_scripts.end()) {
    fmt::print(stderr, "{}.sh: {}\n", name, found->instead);
    return true;
  }
  if (const auto* found = std::ranges::find(not_built, name, &Absent::name);
      found != not_built.end()) {
    fmt::print(stderr,
               "{}.sh is not part of this distribution ({}); Apache Kafka's own works against this "
               "broker as far as the broker supports it.\n",
               name, found->instead);
    return true;
  }
  return false;
}

}  // namespace kafka
