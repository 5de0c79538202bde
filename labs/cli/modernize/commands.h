// Translates command lines that name ZooKeeper to Kafka 4. Pure.
//
//   kafka-topics.sh --zookeeper localhost:2181 --list
//   kafka-topics.sh --bootstrap-server localhost:9092 --list
//
// Only the words that changed are touched: docker exec, quotes and line ends stay.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

struct Rewritten {
  std::string text;
  std::vector<std::string>
      why;  // a sentence for each change; NOT TRANSLATED: there is no replacement
};

// Where commands run. Only the image apache/kafka needs the tools' folder, /opt/kafka/bin.
enum class Place { Machine, BatchFile, OldImage, TodaysImage };

// `broker`: the address that replaces ZooKeeper's.
Rewritten todays_command(std::string_view text, std::string_view broker = "localhost:9092",
                         Place place = Place::Machine);

// A script, or a part of one. The reasons become comments above each line.
Rewritten todays_script(std::string_view text, Place place = Place::Machine);

// One of Kafka's tools, of today or of ZooKeeper's time.
bool is_kafka_tool(std::string_view program);

}  // namespace kraftlab
