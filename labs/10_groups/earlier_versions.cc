// Lab 10: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/10_groups/packing.h"
#include "labs/10_groups/rules.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {

RunData earlier_groups_data(uint64_t seed, int version) {
  RunData data = as_version(groups_lab().make_data(seed), version, /*oldest=*/1);
  if (version < 6) {
    data.faults.emplace_back("delay Produce of packed at record 1 after 700 ms");
  }
  if (version < 5) {
    erase_following_probe_input(data);
  }
  if (version < 4) {  // There was no error probe, and the only later parcel was the slow one.
    erase_probe_inputs(data);
    data.lists[".later"] = {data.list(".later").back()};
  }
  if (version < 3) {  // There was one slow parcel, which took less time, and no delay.
    data.lists.erase(".later");
    for (std::string& parcel : data.lists["parcels"]) {
      if (takes_ms(parcel) == slow_ms) {
        replace_in(parcel, std::to_string(slow_ms), std::to_string(slow_ms_min));
      }
    }
    data.faults.pop_back();
  }
  if (version < 2) {
    replace_in(data.faults.at(1), "stall", "mute");
  }
  return data;
}

bool checks_session_timeout(const RunData& run) {
  return run.lab_version >= 6;
}

}  // namespace kraftlab
