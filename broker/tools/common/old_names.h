// The options and Java classes that earlier releases of Kafka's tools had, and what became of each.
// The tools (old_options.h, run_class.cc) and `./lab modernize` both read these tables.
//
// --zookeeper is not here, because it needs a lookup (zookeeper/old_command.cc). An option that
// Kafka 4.3 only deprecates is in its tool's parser.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace kafka {

struct RemovedOption {
  enum class Fate : uint8_t {
    Renamed,       // `instead` is the new option.
    IgnoredFlag,   // The command works without the option.
    IgnoredValue,  // The command works without the option and its value.
    Refused,       // No option does the same. `instead` says what to do.
  };
  std::string_view tool;
  std::string_view name;
  Fate fate;
  std::string_view instead = {};
};

inline constexpr auto removed_options = [] {
  using enum RemovedOption::Fate;
  constexpr std::string_view no_csv = "the tool writes no metrics, so leave the option out";
  return std::to_array<RemovedOption>({
      {"kafka-acls", "authorizer", IgnoredValue},
      {"kafka-acls", "zk-tls-config-file", IgnoredValue},
      {"kafka-configs", "zk-tls-config-file", IgnoredValue},
      {"kafka-console-consumer", "blacklist", Refused,
       "use --include with a pattern of the other topics, such as '(?!logs$).*'"},
      {"kafka-console-consumer", "broker-list", Renamed, "bootstrap-server"},
      {"kafka-console-consumer", "csv-reporter-enabled", Refused, no_csv},
      {"kafka-console-consumer", "delete-consumer-offsets", Refused,
       "run kafka-consumer-groups.sh --delete --group first"},
      {"kafka-console-consumer", "metrics-dir", Refused, no_csv},
      {"kafka-console-consumer", "new-consumer", IgnoredFlag},
      {"kafka-console-consumer", "whitelist", Renamed, "include"},
      {"kafka-console-producer", "broker-list", Renamed, "bootstrap-server"},
      {"kafka-console-producer", "key-serializer", IgnoredValue},
      {"kafka-console-producer", "new-producer", IgnoredFlag},
      {"kafka-console-producer", "old-producer", IgnoredFlag},
      {"kafka-console-producer", "queue-enqueuetimeout-ms", IgnoredValue},
      {"kafka-console-producer", "queue-size", IgnoredValue},
      {"kafka-console-producer", "value-serializer", IgnoredValue},
      {"kafka-consumer-groups", "new-consumer", IgnoredFlag},
      {"kafka-consumer-offset-checker", "broker-info", IgnoredFlag},
      {"kafka-consumer-offset-checker", "retry.backoff.ms", IgnoredValue},
      {"kafka-consumer-offset-checker", "socket.timeout.ms", IgnoredValue},
      {"kafka-consumer-offset-checker", "topic", IgnoredValue},
      {"kafka-consumer-perf-test", "batch-size", IgnoredValue},
      {"kafka-consumer-perf-test", "broker-list", Renamed, "bootstrap-server"},
      {"kafka-consumer-perf-test", "compression-codec", IgnoredValue},
      {"kafka-consumer-perf-test", "message-size", IgnoredValue},
      {"kafka-consumer-perf-test", "new-consumer", IgnoredFlag},
      {"kafka-consumer-perf-test", "num-fetch-threads", IgnoredValue},
      {"kafka-consumer-perf-test", "threads", IgnoredValue},
      {"kafka-features", "describe", Refused, "use the command describe"},
      {"kafka-features", "downgrade-all", Refused, "use the command downgrade"},
      {"kafka-features", "upgrade-all", Refused, "use the command upgrade"},
      {"kafka-get-offsets", "broker-list", Renamed, "bootstrap-server"},
      {"kafka-get-offsets", "max-wait-ms", IgnoredValue},
      {"kafka-get-offsets", "offsets", IgnoredValue},
      {"kafka-producer-perf-test", "broker-list", Renamed, "bootstrap-server"},
      {"kafka-producer-perf-test", "message-size", Renamed, "record-size"},
      {"kafka-producer-perf-test", "messages", Renamed, "num-records"},
      {"kafka-producer-perf-test", "topics", Refused,
       "use --topic for one topic, and --throughput"},
      {"kafka-simple-consumer-shell", "broker-list", Renamed, "bootstrap-server"},
      {"kafka-simple-consumer-shell", "clientId", Refused, "use --command-property client.id=NAME"},
      {"kafka-simple-consumer-shell", "fetchsize", IgnoredValue},
      {"kafka-simple-consumer-shell", "max-wait-ms", IgnoredValue},
      {"kafka-simple-consumer-shell", "no-wait-at-logend", Refused,
       "use --timeout-ms to exit when no more records arrive"},
      {"kafka-simple-consumer-shell", "print-offsets", Refused,
       "use --formatter-property print.offset=true"},
      {"kafka-simple-consumer-shell", "replica", Refused,
       "read the replica's files with kafka-dump-log.sh"},
      {"kafka-streams-application-reset", "bootstrap-servers", Renamed, "bootstrap-server"},
      {"kafka-streams-application-reset", "execute", IgnoredFlag},
      {"kafka-streams-application-reset", "zookeeper", IgnoredValue},
      {"kafka-topics", "disable-rack-aware", IgnoredFlag},
      {"kafka-topics", "force", IgnoredFlag},
      {"kafka-verifiable-consumer", "broker-list", Renamed, "bootstrap-server"},
      {"kafka-verifiable-producer", "broker-list", Renamed, "bootstrap-server"},
  });
}();

// Looks up an option by its name without dashes. Returns nullptr if the tool still has the option,
// or never had it.
constexpr const RemovedOption* find_removed_option(std::string_view tool, std::string_view name) {
  const auto* found = std::ranges::find_if(removed_options, [&](const RemovedOption& row) {
    return row.tool == tool && row.name == name;
  });
  return found == removed_options.end() ? nullptr : found;
}

struct MovedClass {
  std::string_view old_name;
  std::string_view name;
};

// The renamed classes that can be values of --formatter and --line-reader.
inline constexpr auto moved_classes = std::to_array<MovedClass>({
    {"kafka.tools.DefaultMessageFormatter",
     "org.apache.kafka.tools.consumer.DefaultMessageFormatter"},
    {"kafka.tools.LoggingMessageFormatter",
     "org.apache.kafka.tools.consumer.LoggingMessageFormatter"},
    {"kafka.tools.NoOpMessageFormatter", "org.apache.kafka.tools.consumer.NoOpMessageFormatter"},
    {"kafka.coordinator.GroupMetadataManager$OffsetsMessageFormatter",
     "org.apache.kafka.tools.consumer.OffsetsMessageFormatter"},
    {"kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter",
     "org.apache.kafka.tools.consumer.OffsetsMessageFormatter"},
    {"kafka.coordinator.GroupMetadataManager$GroupMetadataMessageFormatter",
     "org.apache.kafka.tools.consumer.GroupMetadataMessageFormatter"},
    {"kafka.coordinator.group.GroupMetadataManager$GroupMetadataMessageFormatter",
     "org.apache.kafka.tools.consumer.GroupMetadataMessageFormatter"},
    {"kafka.coordinator.transaction.TransactionLog$TransactionLogMessageFormatter",
     "org.apache.kafka.tools.consumer.TransactionLogMessageFormatter"},
    {"kafka.tools.ConsoleProducer$LineMessageReader", "org.apache.kafka.tools.LineMessageReader"},
    {"kafka.tools.LineMessageReader", "org.apache.kafka.tools.LineMessageReader"},
});

// Returns nullptr if the class has not moved.
constexpr const MovedClass* find_moved_class(std::string_view old_name) {
  const auto* found = std::ranges::find(moved_classes, old_name, &MovedClass::old_name);
  return found == moved_classes.end() ? nullptr : found;
}

struct MainClass {
  std::string_view name;  // The class name without its package, which has changed between releases.
  std::string_view script;
};

// The classes that kafka-run-class.sh can start, each with its script.
inline constexpr auto main_classes = std::to_array<MainClass>({
    {"AclCommand", "kafka-acls"},
    {"BrokerApiVersionsCommand", "kafka-broker-api-versions"},
    {"ClientMetricsCommand", "kafka-client-metrics"},
    {"ClusterTool", "kafka-cluster"},
    {"ConfigCommand", "kafka-configs"},
    {"ConnectDistributed", "connect-distributed"},
    {"ConnectStandalone", "connect-standalone"},
    {"ConsoleConsumer", "kafka-console-consumer"},
    {"ConsoleProducer", "kafka-console-producer"},
    {"ConsoleShareConsumer", "kafka-console-share-consumer"},
    {"ConsumerGroupCommand", "kafka-consumer-groups"},
    {"ConsumerOffsetChecker", "kafka-consumer-offset-checker"},
    {"ConsumerPerformance", "kafka-consumer-perf-test"},
    {"DelegationTokenCommand", "kafka-delegation-tokens"},
    {"DeleteRecordsCommand", "kafka-delete-records"},
    {"DumpLogSegments", "kafka-dump-log"},
    {"EndToEndLatency", "kafka-e2e-latency"},
    {"FeatureCommand", "kafka-features"},
    {"GetOffsetShell", "kafka-get-offsets"},
    {"GroupsCommand", "kafka-groups"},
    {"JmxTool", "kafka-jmx"},
    {"Kafka", "kafka-server-start"},
    {"LeaderElectionCommand", "kafka-leader-election"},
    {"LogDirsCommand", "kafka-log-dirs"},
    {"MetadataQuorumCommand", "kafka-metadata-quorum"},
    {"MetadataShell", "kafka-metadata-shell"},
    {"MirrorMaker", "kafka-mirror-maker"},
    {"PreferredReplicaLeaderElectionCommand", "kafka-preferred-replica-election"},
    {"ProducerPerformance", "kafka-producer-perf-test"},
    {"QuorumPeerMain", "zookeeper-server-start"},
    {"ReassignPartitionsCommand", "kafka-reassign-partitions"},
    {"ReplicaVerificationTool", "kafka-replica-verification"},
    {"ShareGroupCommand", "kafka-share-groups"},
    {"SimpleConsumerShell", "kafka-simple-consumer-shell"},
    {"StorageTool", "kafka-storage"},
    {"StreamsGroupCommand", "kafka-streams-groups"},
    {"StreamsResetter", "kafka-streams-application-reset"},
    {"TopicCommand", "kafka-topics"},
    {"TransactionsCommand", "kafka-transactions"},
    {"VerifiableConsumer", "kafka-verifiable-consumer"},
    {"VerifiableProducer", "kafka-verifiable-producer"},
    {"ZkSecurityMigrator", "zookeeper-security-migration"},
    {"ZooKeeperMain", "zookeeper-shell"},
});

// Returns the script that starts a class such as kafka.tools.GetOffsetShell, or "" if none does.
constexpr std::string_view script_of_class(std::string_view name) {
  if (name == "org.apache.kafka.connect.mirror.MirrorMaker") {
    return "connect-mirror-maker";
  }
  const bool is_of_kafka = name.starts_with("kafka.") || name.starts_with("org.apache.kafka.") ||
                           name.starts_with("org.apache.zookeeper.");
  const auto* found =
      std::ranges::find(main_classes, name.substr(name.rfind('.') + 1), &MainClass::name);
  return is_of_kafka && found != main_classes.end() ? found->script : "";
}

}  // namespace kafka
