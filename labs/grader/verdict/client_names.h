// Client names: advice speaks of Kafka's settings and calls as the C++ and Java clients name them. Other
// clients have names of their own. What a program's client calls itself is in the evidence, so a verdict
// can add those names: "auto.offset.reset is kgo.ConsumeResetOffset".
#pragma once

#include <string_view>

#include "labs/grader/language/message.h"
#include "labs/grader/model/history.h"

namespace kraftlab {

// The names of what the advice speaks of, for the client that the program used:
// "in kafka-python: group.id is group_id, linger.ms is linger_ms". Empty if none differs.
Message names_in(std::string_view advice, const History& history);

}  // namespace kraftlab
