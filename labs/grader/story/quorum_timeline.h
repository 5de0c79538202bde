// QuorumTimeline: the steps of the quorum (quorum_steps.h), each with the picture after it, as the
// JSON that the console's page draws. notes/manual/http_api.md lists the fields. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "labs/grader/story/quorum_steps.h"

namespace kraftlab {

class QuorumTimeline {
 public:
  explicit QuorumTimeline(size_t steps_max) : steps_max_(steps_max) {}

  // Takes the next entry, in the order of quorum_entries(). Beyond `steps_max`, the oldest steps
  // are dropped.
  void take(const kafka::evidence::Entry& entry);
  // Returns {"now": picture, "steps": the steps from `from_us` on}. `now` is null if no node has
  // recorded an event.
  std::string json(int64_t from_us = 0) const;

 private:
  void complete_start(const kafka::evidence::Entry& entry);

  size_t steps_max_;
  QuorumSteps teller_;
  std::optional<QuorumStep> start_;  // the newest step, if it is a node's start
  // Each step's time and JSON text, oldest first. A copy of the timeline shares the texts.
  std::deque<std::pair<int64_t, std::shared_ptr<const std::string>>> steps_;
};

}  // namespace kraftlab
