// Lab 08: the differences of its earlier versions, whose runs the grader still judges.
#include <fmt/format.h>

#include "labs/08_idempotence/rules.h"
#include "labs/grader/verdict/earlier_data.h"
#include "labs/grader/verdict/random_line.h"

namespace kraftlab {

RunData earlier_idempotence_data(uint64_t seed, int version) {
  RunData data = as_version(idempotence_lab().make_data(seed), version, /*oldest=*/1);
  if (version < 3) {  // There was one error, which could come later, and one lost request.
    WordMaker make(seed);
    data.lists["payments"].resize(make.number(100, 140));
    for (std::string& payment : data.lists["payments"]) {
      payment = random_line(make, "payment {} of {} EUR", {a_word(8), a_number(1, 900)});
    }
    data.faults.at(0) =
        fmt::format("error NOT_ENOUGH_REPLICAS Produce of payments at record {} after 300 ms",
                    make.number(3, 12));
    data.faults.erase(data.faults.begin() + 1);
    replace_in(data.faults.at(1), " times 2", "");
  }
  if (version < 2) {  // No request was lost.
    data.faults.erase(data.faults.begin() + 1);
  }
  return data;
}

}  // namespace kraftlab
