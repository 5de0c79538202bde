#include <array>

#include "broker/tools/tools.h"

namespace kafka {

std::span<const Tool> more_tools() {
  static constexpr auto tools = std::to_array<Tool>({
      {"kafka-metadata-quorum", run_metadata_quorum, "describe the metadata quorum"},
      {"kafka-cluster", run_cluster, "the cluster's id and its nodes"},
      {"kafka-console-share-consumer", run_console_share_consumer, "read a topic in a share group"},
      {"kafka-share-groups", run_share_groups, "list, describe, delete and move share groups"},
      {"kafka-consumer-groups", run_consumer_groups, "list, describe, delete and move groups"},
      {"kafka-groups", run_groups, "list groups of all kinds"},
      {"kafka-get-offsets", run_get_offsets, "offsets of partitions by time"},
      {"kafka-configs", run_configs, "settings of topics, brokers and groups"},
      {"kafka-log-dirs", run_log_dirs, "what the log directories contain"},
      {"kafka-delete-records", run_delete_records, "drop records below an offset"},
      {"kafka-broker-api-versions", run_broker_api_versions, "API versions that brokers support"},
      {"kafka-dump-log", run_dump_log, "print the files of a log directory"},
      {"kafka-acls", run_acls, "add, remove and list ACLs"},
      {"kafka-delegation-tokens", run_delegation_tokens, "create, renew, expire and list tokens"},
      {"kafka-leader-election", run_leader_election, "have leaders elected"},
      {"kafka-reassign-partitions", run_reassign_partitions, "move partitions between brokers"},
      {"kafka-features", run_features, "levels of the cluster's features"},
      {"kafka-transactions", run_transactions, "list and abort transactions, find hanging ones"},
      {"kafka-producer-perf-test", run_producer_perf_test, "how fast records are produced"},
      {"kafka-consumer-perf-test", run_consumer_perf_test, "how fast records are consumed"},
      {"kafka-verifiable-producer", run_verifiable_producer, "produce and report in JSON"},
      {"kafka-verifiable-consumer", run_verifiable_consumer, "consume and report in JSON"},
      {"kafka-streams-groups", run_streams_groups,
       "list, describe, reset and delete streams groups"},
      {"kafka-streams-application-reset", run_streams_application_reset,
       "reset a Kafka Streams application"},
      {"kafka-run-class", run_class, "run the tool that a Java class of Kafka stands for"},
      {"zookeeper-shell", run_zookeeper_shell, "read the metadata as ZooKeeper's tree"},
      {"cub", run_cub, "wait for a cluster, as in Confluent's images"},
  });
  return tools;
}

}  // namespace kafka
