#include <array>

#include "broker/tools/tools.h"

namespace kafka {

std::span<const Tool> first_tools() {
  static constexpr auto tools = std::to_array<Tool>({
      {"kafka-topics", run_topics, "create, list, describe, alter and delete topics"},
      {"kafka-console-producer", run_console_producer, "send lines to a topic"},
      {"kafka-console-consumer", run_console_consumer, "print the records of topics"},
      {"kafka-storage", run_storage, "prepare the directories of a node"},
      {"kafka-server-stop", run_server_stop, "stop the servers of this tree"},
      {"zookeeper-server-stop", run_zookeeper_stop, "stop what zookeeper-server-start started"},
  });
  return tools;
}

}  // namespace kafka
