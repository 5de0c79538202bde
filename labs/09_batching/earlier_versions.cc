// Lab 09: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/09_batching/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_batching_data(uint64_t seed, int version) {
  RunData data = as_version(batching_lab().make_data(seed), version, /*oldest=*/1);
  if (version < 2) {
    data.faults.clear();
  }
  return data;
}

}  // namespace kraftlab
