// Lab 04: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/04_keys/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_keys_data(uint64_t seed, int version) {
  RunData data = as_version(keys_lab().make_data(seed), version, /*oldest=*/1);
  if (version < 2) {  // The other producer wrote only before the first order.
    data.lists.erase(".meanwhile");
    data.faults.clear();
  }
  return data;
}

}  // namespace kraftlab
