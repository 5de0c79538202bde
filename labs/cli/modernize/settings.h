// Translates the settings of a broker that used ZooKeeper into those of Kafka 4. Pure.
//
//   broker.id=0                       node.id=0
//   zookeeper.connect=zk:2181    ->   process.roles=broker,controller
//   advertised.host.name=kafka        controller.quorum.voters=0@kafka:9093   ...
//
// broker/config/legacy.h knows what each renamed or removed setting became.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/cli/modernize/variables.h"

namespace kraftlab {

struct Setting {
  std::string name;  // "num.partitions"
  std::string value;
  std::string why;        // what changed; empty: nothing
  bool left_out = false;  // Kafka 4 does not have it
  int line = 0;           // of the file that had it; 0: it is new
};

// A broker's place in its cluster.
struct Seat {
  std::string id = "1";  // for a broker whose broker.id is missing or negative
  // The names under which containers find it; none: it is not in a container.
  std::vector<std::string> hosts;
  std::string controller_port = "9093";
  std::string voters;         // "1@kafka1:9093,2@kafka2:9093"; empty: it is alone
  bool is_controller = true;  // in large clusters, only the first three
  size_t brokers = 1;
  std::string data;        // a new data folder; empty: the old one's name with "-kraft"
  std::string inner_port;  // for a listener for containers, if it has none; empty: none is needed
  Variables known;         // what ${NAME} stands for
};

// The given settings in their order, changed or left out, and then the new ones.
std::vector<Setting> todays_settings(std::vector<Setting> given, const Seat& seat);

// The value that counts: of the last setting of that name that is not left out. "": there is none.
std::string value_in(const std::vector<Setting>& settings, std::string_view name);

struct Listener {
  std::string name;
  std::string host;
  std::string port;  // each part may be a variable: ${PORT:-9092}
};

// Nothing if a variable without a known value hides a listener.
std::optional<std::vector<Listener>> listeners_in(std::string_view value, const Variables& known);

// "kafka:29092": a plaintext listener that is advertised under one of the seat's hosts; "": none.
std::string inner_address(const std::vector<Setting>& settings, const Seat& seat);

}  // namespace kraftlab
