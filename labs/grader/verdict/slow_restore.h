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

// A topic besides the inputs that restarted programs have read.
struct RestoredTopic {
  std::string name;
  int64_t timeout_ms = 0;  // no poll for it waits longer in vain; 0: no start has shown that
};

// In the order in which they were first read, as far as the requests before that frame show.
std::vector<RestoredTopic> restored_topics(const Model& model, const std::set<std::string>& inputs,
                                           uint64_t before_frame);

// Delays the next start's first fetch of the topic until a poll with its timeout, or with
// `timeout_ms`, is over.
Action slow_restore(const RestoredTopic& topic, int64_t timeout_ms);

// For the next start: one such delay for each restored topic, by its own timeout alone.
std::vector<Action> slow_restores(const Model& model, const std::set<std::string>& inputs,
                                  uint64_t before_frame);

// Sets the fault and the advice if the record's sender had not waited for a delayed Fetch.
bool diagnose_slow_restore(const Model& model, const Record& wrong, Finding& finding);

}  // namespace kraftlab
