// Lab 02: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/02_first_program/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_first_program_data(uint64_t seed, int version) {
  RunData data = as_version(first_program_lab().make_data(seed), version, /*oldest=*/1);
  if (version < 2) {
    data.faults.clear();
  }
  return data;
}

}  // namespace kraftlab
