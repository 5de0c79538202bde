// The line of a broker's log which says that its process runs, although it may still wait for the
// quorum. Apache Kafka logs the same words. The labs wait for this line when they start a node.
#pragma once

#include <string_view>

namespace kafka {

inline constexpr std::string_view starting_line = "Transition from SHUTDOWN to STARTING";

}  // namespace kafka
