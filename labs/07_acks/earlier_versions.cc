// Lab 07: the differences of its earlier versions, whose runs the grader still judges.
#include <fmt/format.h>

#include "labs/07_acks/rules.h"
#include "labs/grader/verdict/earlier_data.h"
#include "labs/grader/verdict/random_line.h"

namespace kraftlab {

RunData earlier_acks_data(uint64_t seed, int version) {
  RunData data = as_version(acks_lab().make_data(seed), version, /*oldest=*/1);
  if (version < 3) {
    replace_in(data.faults.front(), " after 6000 ms", "");
    replace_in(data.faults.back(), "INVALID_RECORD", "POLICY_VIOLATION");
  }
  if (version < 2) {  // There were fewer orders, and one rejection.
    WordMaker make(seed);
    data.lists["orders"].resize(make.number(80, 120));
    for (std::string& order : data.lists["orders"]) {
      order = random_line(make, "order {} for {} EUR", {a_word(8), a_number(1, 900)});
    }
    data.faults = {
        fmt::format("error POLICY_VIOLATION Produce of orders at record {}", make.number(15, 45))};
  }
  return data;
}

}  // namespace kraftlab
