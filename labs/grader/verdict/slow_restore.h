// An empty poll is not the end of a topic. The grader shows that with a restore whose first fetch
// outlasts the poll's timeout. A program that always waits for an empty poll shows that timeout in the
// recording, so the delay grows only for such a program. One that also stops at the end of the
// partition shows nothing, and only a delay of a fixed length finds it.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// A topic other than the inputs that a restarted program has read to restore its state.
struct RestoredTopic {
  std::string name;
  // An upper bound for the timeout of the program's polls of this topic, or 0 if the run shows
  // none.
  int64_t timeout_ms = 0;
};

// Returns the restored topics in the order in which they were first read. Only requests before
// `before_frame` count.
std::vector<RestoredTopic> restored_topics(const Model& model, const std::set<std::string>& inputs,
                                           uint64_t before_frame);

// Returns an action that delays the restarted program's first fetch of the topic for longer than
// both `topic.timeout_ms` and `timeout_ms`, up to 10.5 s.
Action slow_restore(const RestoredTopic& topic, int64_t timeout_ms);

// Returns a slow_restore() action for each restored topic, based only on that topic's measured
// timeout.
std::vector<Action> slow_restores(const Model& model, const std::set<std::string>& inputs,
                                  uint64_t before_frame);

// Sets the finding's fault and advice if the wrong record's sender had not waited for a delayed
// Fetch. Returns whether that is the case.
bool diagnose_slow_restore(const Model& model, const Record& wrong, Finding& finding);

}  // namespace kraftlab
