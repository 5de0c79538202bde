// Client names: advice speaks of Kafka's settings and calls as the C++ and Java clients name them. Other
// clients have names of their own. What a program's client calls itself is in the evidence, so a verdict
// can add those names: "auto.offset.reset is kgo.ConsumeResetOffset".
#pragma once

#include <string>
#include <string_view>

#include "labs/grader/model/history.h"

namespace kraftlab {

struct ClientNames {
  std::string
      client;  // "kafka-python", "franz-go", "confluent-kafka"; empty: the names are the usual ones
  std::string
      names;  // "auto.offset.reset is auto_offset_reset, flush() is ..."; empty: none differs
};

// The names of what the advice speaks of, for the client that the program used.
ClientNames names_in(std::string_view advice, const History& history);

}  // namespace kraftlab
