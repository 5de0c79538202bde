// Lab 05: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/05_segments/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_segments_data(uint64_t seed, int version) {
  return as_version(segments_lab().make_data(seed), version, /*oldest=*/3);
}

LogTraits log_traits_of(const RunData& run) {
  LogTraits traits;
  if (run.lab_version < 5) {
    traits.timestamp_gap_ms = 1;
  }
  if (run.lab_version < 4) {
    traits.has_damaged_header = false;
    traits.has_log_append_time = false;
  }
  return traits;
}

}  // namespace kraftlab
