// CallFaults: adds to a story's Call what happened to its request or response on the way: a planned
// fault, a crash, a client that had left, or a cut network.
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
  // The frames whose response did not reach the node that had sent the request.
  std::set<uint64_t> never_arrived_;
};

}  // namespace kraftlab
