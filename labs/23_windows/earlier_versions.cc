// Lab 23: the differences of its earlier versions, whose runs the grader still judges.
#include <fmt/format.h>

#include "labs/23_windows/sales.h"
#include "labs/23_windows/sales_maker.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::windows {
namespace {

// Up to version 3, the crashes followed the first sales, with no slow restore between them.
void redraw_sales(RunData& data) {
  data.lists.clear();
  SalesMaker sales(data.seed);
  sales.of_each_shop(2, 25);
  sales.of_each_shop(26, 55);
  sales.of_each_shop(62, 75);
  sales.of_each_shop(84, 88);
  sales.of_one_shop(5, 40);
  sales.of_each_shop(90, 90);
  sales.of_one_shop(50, 58);
  if (data.lab_version >= 3) {
    sales.of_the_same_shop(65, 80);
    sales.of_the_same_shop(41, 49);
    sales.of_one_shop(120, 121);
  } else {
    sales.of_one_shop(100, 110);
  }
  data.lists["sales"] = sales.take();
  sales.of_each_shop(112, 118);
  sales.of_each_shop(122, 135);
  sales.of_one_shop(70, 119);
  sales.of_each_shop(140, 175);
  data.lists[".more"] = sales.take();
  const size_t first_sales = data.list("sales").size();
  data.faults = {
      fmt::format("crash reading sales writing totals from record {} of sales", first_sales + 1)};
  if (data.lab_version >= 2) {
    sales.of_each_shop(182, 190);
    data.lists[".overlap"] = sales.take();
    sales.of_each_shop(176, 179);
    sales.of_each_shop(191, 195);
    data.lists[".probe"] = sales.take();
    data.faults.push_back(fmt::format("reject writing totals from record {} of sales",
                                      first_sales + data.list(".more").size() + 1));
  }
  for (uint64_t round = 1; round <= 4; ++round) {
    sales.of_each_shop(240 + (round * 10), 245 + (round * 10));
    data.lists[fmt::format(".closing-{}", round)] = sales.take();
  }
}

}  // namespace

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/1);
  if (version < 5) {
    replace_in(data.faults.back(), " times 12", "");
  }
  if (version < 4) {
    redraw_sales(data);
  }
  return data;
}

bool checks_early_restore(const RunData& run) {
  return run.lab_version >= 2;
}

}  // namespace kraftlab::windows
