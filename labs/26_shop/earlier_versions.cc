// Lab 26: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/26_shop/wave_writer.h"
#include "labs/26_shop/waves.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::shop {

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/1);
  if (version < 4) {
    replace_in(data.faults.at(2), " times 12", "");
  }
  if (version < 2) {  // There were no probe waves, and no lost responses.
    data.lists.clear();
    data.topics.clear();
    WordMaker make(seed);
    WaveWriter waves(make, data);
    waves.add_first_waves();
    waves.add_two_waves(waves.plentiful_item());
    waves.add_two_waves(waves.plentiful_item());
    place_topics(make, data);
    data.faults.resize(3);
  }
  if (version < 3) {  // This step is last, because add_first_waves() writes the list again.
    data.lists.erase(aborted_payments());
  }
  return data;
}

bool has_probe_waves(const RunData& run) {
  return run.lab_version >= 2;
}

bool checks_early_restore(const RunData& run) {
  return run.lab_version >= 2;
}

}  // namespace kraftlab::shop
