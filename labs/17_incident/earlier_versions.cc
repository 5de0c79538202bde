// Lab 17: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/17_incident/usage.h"
#include "labs/grader/model/murmur2.h"
#include "labs/grader/verdict/earlier_data.h"
#include "labs/grader/verdict/error_probe.h"

namespace kraftlab::incident {
namespace {

// Up to version 5, the error probe billed the busiest customer, so that the report stayed true.
void redraw_usage(RunData& data) {
  erase_probe_inputs(data);
  WordMaker make(data.seed);
  Usage usage = draw_usage(make);
  if (data.lab_version >= 2) {
    usage.lines.back() =
        new_customer(make, partition_of(usage.busiest_customer, partition_count)) + ":used 1 MB";
  }
  data.lists["usage"] = usage.lines;
  std::vector<Use> uses = uses_of(data);
  std::erase_if(uses, [&](const Use& use) { return use.customer != usage.busiest_customer; });
  const Use& last = uses.back();
  if (data.lab_version >= 4) {
    add_probe_input(data, last.customer + ":used 10 MB", last.bill_of(last.total + 10));
  }
  if (data.lab_version >= 5) {
    add_probe_input(data, last.customer + ":used 20 MB", last.bill_of(last.total + 30));
    const Use stranger{.customer = make.word(7)};
    add_probe_input(data, stranger.customer + ":" + broken_value, broken_value);
    add_probe_input(data, stranger.customer + ":used 5 MB", stranger.bill_of(5));
  }
}

}  // namespace

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/1);
  if (version < 7) {
    data.faults = {"delay Produce of bills at record 200 after 1500 ms"};
  }
  if (version < 6) {
    redraw_usage(data);
  }
  if (version < 3) {
    replace_in(data.faults.at(0), "1500 ms", "700 ms");
  }
  if (version < 2) {
    data.faults.clear();
  }
  return data;
}

}  // namespace kraftlab::incident
