// Kafka's tools and options, of today and of ZooKeeper's time, as commands.cc needs to know them.
#pragma once

#include <array>
#include <string_view>
#include <utility>

namespace kraftlab::tool_tables {

struct Successor {
  std::string_view old_tool;
  std::string_view tool;  // empty: the same
  std::string_view more;  // arguments that it needs
  std::string_view why;
};

inline constexpr std::array successors = {
    Successor{"kafka-consumer-offset-checker", "kafka-consumer-groups", "--describe",
              "kafka-consumer-groups replaced kafka-consumer-offset-checker"},
    Successor{"kafka-preferred-replica-election", "kafka-leader-election",
              "--election-type preferred --all-topic-partitions",
              "kafka-leader-election replaced kafka-preferred-replica-election"},
    Successor{"kafka-simple-consumer-shell", "kafka-console-consumer", "",
              "kafka-console-consumer replaced kafka-simple-consumer-shell"},
};

// Java classes that were started with kafka-run-class.
inline constexpr std::array classes = {
    std::pair("kafka.tools.GetOffsetShell", "kafka-get-offsets"),
    std::pair("kafka.admin.TopicCommand", "kafka-topics"),
    std::pair("kafka.admin.ConsumerGroupCommand", "kafka-consumer-groups"),
    std::pair("kafka.tools.ConsumerOffsetChecker", "kafka-consumer-offset-checker"),
    std::pair("kafka.tools.DumpLogSegments", "kafka-dump-log"),
};

struct Gone {
  std::string_view tool;
  std::string_view instead;  // a command; empty: nothing replaces it
  std::string_view why;
};

inline constexpr std::array gone = {
    Gone{"zookeeper-server-start",
         "bin/kafka-storage.sh format --ignore-formatted --standalone -t "
         "$(bin/kafka-storage.sh random-uuid) -c config/server.properties",
         "Kafka 4 has no ZooKeeper; you format the broker's folder once instead"},
    Gone{"zkServer", "", "Kafka 4 has no ZooKeeper to start or stop"},
    Gone{"zookeeper-server-stop", "", "Kafka 4 has no ZooKeeper to stop"},
    Gone{"zookeeper-shell", "",
         "NOT TRANSLATED: Kafka 4 has no ZooKeeper; "
         "kafka-metadata-quorum and kafka-dump-log show the metadata"},
    Gone{"zkCli", "",
         "NOT TRANSLATED: Kafka 4 has no ZooKeeper; "
         "kafka-metadata-quorum and kafka-dump-log show the metadata"},
    Gone{"kafka-mirror-maker", "",
         "NOT TRANSLATED: connect-mirror-maker replaced it; it reads "
         "a file that names both clusters"},
};

inline constexpr std::array tools = {"kafka-topics",
                                     "kafka-console-consumer",
                                     "kafka-console-producer",
                                     "kafka-configs",
                                     "kafka-consumer-groups",
                                     "kafka-acls",
                                     "kafka-get-offsets",
                                     "kafka-reassign-partitions",
                                     "kafka-leader-election",
                                     "kafka-run-class",
                                     "kafka-server-start",
                                     "kafka-server-stop",
                                     "kafka-dump-log",
                                     "kafka-log-dirs",
                                     "kafka-delete-records",
                                     "kafka-storage",
                                     "kafka-producer-perf-test",
                                     "kafka-consumer-perf-test",
                                     "kafka-verifiable-producer",
                                     "kafka-verifiable-consumer",
                                     "kafka-broker-api-versions",
                                     "kafka-delegation-tokens",
                                     "kafka-cluster",
                                     "kafka-metadata-quorum",
                                     "kafka-features",
                                     "connect-standalone",
                                     "connect-distributed"};

// Their --broker-list names brokers by id: 1,2,3.
inline constexpr std::array tools_with_ids = {"kafka-reassign-partitions", "kafka-log-dirs"};

// A tool's name among their arguments is only a text.
inline constexpr std::array programs_of_text = {"echo",  "printf", "grep",  "cat", "ls",
                                                "chmod", "cp",     "mv",    "rm",  "ln",
                                                "which", "pgrep",  "pkill", "REM"};

inline constexpr std::array flags_gone = {"--new-consumer", "--broker-info", "--no-wait-at-logend",
                                          "--force"};

}  // namespace kraftlab::tool_tables
