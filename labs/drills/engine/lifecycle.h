// The start and the end of a drill. Its cluster takes the place of the learner's own brokers, whose
// data it never touches.
#pragma once

#include <optional>
#include <string>

#include "labs/drills/engine/attempt.h"

namespace kraftlab::drills {

struct StartOptions {
  std::string wanted;  // a drill's name, a complaint, or nothing for any drill
  std::optional<uint64_t> seed;
  std::optional<uint16_t> port;
  bool replaces_running = false;
};

// After a failure, the learner's own brokers run again.
DrillResult<Attempt> start_drill(const Places& places, StartOptions options);

// Starts what ran before the drill. False if no drill was active.
DrillResult<bool> end_drill(const Places& places);

// The name under which Progress stores a pass.
inline std::string progress_name(const std::string& drill) {
  return "drill-" + drill;
}

}  // namespace kraftlab::drills
