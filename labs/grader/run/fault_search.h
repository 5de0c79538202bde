// What `./lab run --every-fault` learns from one run: which faults its program can meet, and what the
// recording shows without any assertion. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct FaultToTry {
  std::string fault;  // broker/evidence/faults.h
  std::string story;  // one sentence
  std::set<std::string> clients;
};

// Some for each boundary: the writes to a topic, its deliveries, and its commits. `supervised` are the
// process groups that are started again. Only they are killed, and if there are any, only their
// boundaries count: the other clients are the test's own.
std::vector<FaultToTry> faults_to_try(const Model& model, const std::set<int>& supervised,
                                      int nodes);

// One sentence for each kind of risk and topic.
std::vector<std::string> risks_in(const Model& model);

}  // namespace kraftlab
