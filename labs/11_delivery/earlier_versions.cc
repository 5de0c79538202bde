// Lab 11: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/11_delivery/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_delivery_data(uint64_t seed, int version) {
  RunData data = as_version(delivery_lab().make_data(seed), version, /*oldest=*/2);
  if (version < 4) {
    replace_in(data.faults.at(2), " times 12", " times 4");
    replace_in(data.faults.at(3), " times 12", "");
  }
  if (version < 3) {  // There were crashes, but no rejections.
    data.faults.resize(2);
  }
  return data;
}

}  // namespace kraftlab
