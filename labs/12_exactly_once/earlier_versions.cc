// Lab 12: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/12_exactly_once/scenario.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::exactly_once {

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/3);
  if (version < 6) {
    replace_in(data.faults.back(), " times 12", "");
  }
  if (version < 5) {
    data.lists.erase(aborted_list_prefix);
  }
  if (version < 4) {  // There was no rejection.
    data.faults.pop_back();
    data.broker.erase("transaction.abort.timed.out.transaction.cleanup.interval.ms");
  }
  return data;
}

}  // namespace kraftlab::exactly_once
