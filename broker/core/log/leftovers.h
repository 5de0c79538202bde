// Cleans up a partition's directory after an interrupted operation.
//
//   .deleted                       removed; so are indexes whose .log is gone
//   .cleaned                       compaction did not finish: removed, together with the .swap
//                                  files of the same or later segments, which belong to it
//   .swap                          compaction had finished: renamed to .log. It replaces several
//                                  segments; `swapped` lists the base offsets of the others, which
//                                  have to be removed
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/base/env.h"

namespace kafka {

struct SegmentFiles {
  std::vector<int64_t> logs;       // base offsets, sorted
  std::vector<int64_t> snapshots;  // offsets, sorted
  std::vector<int64_t> swapped;    // base offsets of segments that were put in place just now
  int64_t cleaned_mark = -1;       // cleaned_mark.cc
  bool has_partition_metadata = false;
};

Result<SegmentFiles> tidy_directory(Files& files, const std::string& directory);

// How far this log is compacted. Below this offset, offsets may be missing between two segments.
// 0: it was never compacted.
int64_t cleaner_checkpoint(Files& files, const std::string& directory);

}  // namespace kafka
