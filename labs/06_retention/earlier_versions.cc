// Lab 06: the differences of its earlier versions, whose runs the grader still judges.
#include "labs/06_retention/days.h"
#include "labs/grader/run/calendar.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab::days {

RunData earlier_data(uint64_t seed, int version) {
  RunData data = as_version(make_data(seed), version, /*oldest=*/2);
  if (version < 3) {  // No customer left and came back.
    auto& changes = data.lists.at(morning_list_prefix(std::to_string(reading)) + "addresses");
    changes.resize(changes.size() - 2);
  }
  return data;
}

}  // namespace kraftlab::days
