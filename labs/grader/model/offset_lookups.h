// What clients were told about the ends of a partition, or about its offset at some time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/grader/model/fact.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

// One partition in a ListOffsets response.
struct OffsetLookup : Fact {
  std::string topic;
  int32_t partition = 0;
  int64_t offset = -1;  // The returned offset, or -1 if there is none.
  bool is_for_end = false;
  bool is_read_committed = false;
};

std::vector<OffsetLookup> offset_lookups(const Model& model);

}  // namespace kraftlab
