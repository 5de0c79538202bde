// Lab 21: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/21_dead_letters/bank.h"
#include "labs/21_dead_letters/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_dead_letters_data(uint64_t seed, int version) {
  RunData data = as_version(dead_letters_lab().make_data(seed), version, /*oldest=*/1);
  if (version < 4) {
    replace_in(data.faults.at(1), " times 12", " times 4");
    replace_in(data.faults.at(2), " times 12", " times 4");
  }
  if (version < 3) {  // No order was declined in a retry.
    data.lists = make_order_lists(seed, Course::BusyOnce);
    data.lists.erase(".later-refusals");
  }
  if (version < 2) {  // There were no last orders, and no rejections.
    const size_t last_orders = data.list(".last").size();
    for (const char* list : {".receipts", ".refusals", ".busy-ms"}) {
      data.lists[list].resize(data.list(list).size() - last_orders);
    }
    data.lists.erase(".last");
    data.faults.resize(1);
  }
  return data;
}

}  // namespace kraftlab
