// CallFaults: adds to a call what became of its request and its answer on the way: a planned fault,
// a crash, a client that had left, a cut network.
#pragma once

#include <cstdint>
#include <set>

#include "labs/grader/model/model.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

class CallFaults {
 public:
  explicit CallFaults(const Model& model);

  void apply(const Exchange& exchange, Call& call) const;

 private:
  const Model& model_;
  std::set<uint64_t> never_arrived_;  // frames whose answer the asking node did not get
};

}  // namespace kraftlab
