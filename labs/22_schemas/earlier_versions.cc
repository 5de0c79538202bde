// Lab 22: the differences of its earlier versions, whose runs the grader still judges.
#include <fmt/format.h>

#include "labs/22_schemas/order_versions.h"
#include "labs/22_schemas/order_writer.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::order_versions {
namespace {

// Up to version 4, the registry had no outage, and the orders used both schemas from the start.
void redraw_orders(RunData& data) {
  data.lists.clear();
  WordMaker make(data.seed);
  OrderWriter orders(make, data);
  orders.write(".early", {0, 1});
  orders.write(".late", {0, 1});
  orders.write_last();
  orders.write_shop_orders();
  if (data.lab_version >= 4) {
    orders.write_corrupt(".late");
  }
  data.faults = {"delay Produce of invoices at record 1 after 1500 ms",
                 fmt::format("delay Produce of unreadable at record {} after 500 ms",
                             unreadable_values(data).size())};
  if (data.lab_version >= 2) {
    orders.write_probe_order();
  }
  if (data.lab_version >= 3) {
    orders.write_probe_order();
    orders.write_probe_unreadable(data.lab_version >= 4 ? add_second_probe_input : add_probe_input);
    orders.write_probe_order();
  }
  if (data.lab_version >= 4) {
    orders.write_probe_order();
    orders.write_probe_unreadable(add_second_probe_input);
  }
}

}  // namespace

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/1);
  if (version < 5) {
    redraw_orders(data);
  }
  return data;
}

}  // namespace kraftlab::order_versions
