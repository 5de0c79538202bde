// What each share group has asked of each partition, and whether it got records.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct ShareReading {
  Fact first;  // The group's first ShareFetch for the partition.
  Fact last;
  int64_t responses = 0;  // The number of responses without an error for the partition.
  // True if a member got records, or if the recording cannot show that it got none.
  bool may_have_acquired = false;
};

// The keys are the group and the topic, and then the partition.
using ShareReadings =
    std::map<std::pair<std::string, std::string>, std::map<int32_t, ShareReading>>;

ShareReadings share_readings_of(const Model& model);

}  // namespace kraftlab
