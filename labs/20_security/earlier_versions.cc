// Lab 20: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/20_security/scenario.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::security {

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/1);
  if (version < 3) {
    erase_following_probe_input(data);
  }
  if (version < 2) {
    erase_probe_inputs(data);
  }
  return data;
}

}  // namespace kraftlab::security
