// Lab 13: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/13_two_brokers/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_two_brokers_data(uint64_t seed, int version) {
  return as_version(two_brokers_lab().make_data(seed), version, /*oldest=*/1);
}

bool checks_overtaking(const RunData& run) {
  return run.lab_version >= 2;
}

// Later versions explain a wrong prediction, and pass the program.
bool fails_wrong_prediction(const RunData& run) {
  return run.lab_version < 3;
}

}  // namespace kraftlab
