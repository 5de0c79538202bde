// The tools of ZooKeeper's time, as commands.cc needs to know them. The old options and classes of
// today's tools are in broker/tools/common/old_names.h.
#pragma once

#include <array>
#include <string_view>

namespace kraftlab::tool_tables {

struct Successor {
  std::string_view old_tool;
  std::string_view tool;  // The new tool's name, or empty if the name stays.
  std::string_view more;  // Further arguments that the new tool needs.
  std::string_view why;
};

inline constexpr std::array successors = {
    Successor{"kafka-consumer-offset-checker", "kafka-consumer-groups", "--describe",
              "kafka-consumer-groups replaced kafka-consumer-offset-checker"},
    Successor{"kafka-preferred-replica-election", "kafka-leader-election",
              "--election-type preferred",
              "kafka-leader-election replaced kafka-preferred-replica-election"},
    Successor{"kafka-simple-consumer-shell", "kafka-console-consumer", "",
              "kafka-console-consumer replaced kafka-simple-consumer-shell"},
};

// A default of an old tool, which its successor must get as explicit arguments.
struct OldDefault {
  std::string_view old_tool;
  std::string_view unless;  // the option that overrides the default
  std::string_view arguments;
};

inline constexpr std::array old_defaults = {
    OldDefault{"kafka-preferred-replica-election", "--path-to-json-file", "--all-topic-partitions"},
    OldDefault{"kafka-simple-consumer-shell", "--partition", "--partition 0"},
    OldDefault{"kafka-simple-consumer-shell", "--offset", "--offset earliest"},
};

struct Gone {
  std::string_view tool;
  std::string_view why;
};

inline constexpr std::array gone = {
    Gone{"zookeeper-server-start",
         "Kafka 4 has no ZooKeeper; you format the broker's folder once instead"},
    Gone{"zkServer", "Kafka 4 has no ZooKeeper to start or stop"},
    Gone{"zookeeper-server-stop", "Kafka 4 has no ZooKeeper to stop"},
    Gone{"zookeeper-shell",
         "NOT TRANSLATED: Kafka 4 has no ZooKeeper; "
         "kafka-metadata-quorum and kafka-dump-log show the metadata"},
    Gone{"zkCli",
         "NOT TRANSLATED: Kafka 4 has no ZooKeeper; "
         "kafka-metadata-quorum and kafka-dump-log show the metadata"},
    Gone{"kafka-mirror-maker",
         "NOT TRANSLATED: connect-mirror-maker replaced it; it reads "
         "a file that names both clusters"},
};

// Kafka tools that are not listed in main_classes, because they have no Java class of their own.
inline constexpr std::array tools_without_class = {"kafka-run-class", "kafka-server-stop", "cub"};

// Programs that do not run their arguments: a tool's name among them is only text.
inline constexpr std::array programs_of_text = {"echo",  "printf", "grep", "cat", "ls",    "chmod",
                                                "cp",    "mv",     "rm",   "ln",  "which", "pgrep",
                                                "pkill", "REM",    "rem",  "::",  "ECHO"};

}  // namespace kraftlab::tool_tables
