// The pictures of a run: data for the drawings next to its story (labs/console/page/pictures/).
// What the run contains decides which ones it gets:
//
//   kind          if the run has                             described in
//   owners        a handover of partitions                   owners.cc
//   segments      a moved clock, retention or compaction     segments.cc
//   transactions  a transaction                              transactions.cc
//   tables        a database                                 tables.cc
//   lag           a quota or a throttled consumer            lag.cc
//   deliveries    records that a share group acquired        deliveries.cc
//   calls         a bank that holds calls                    calls.cc
//   windows       a topic with event times, and windows      windows.cc
//
// A picture covers the whole run. Whatever changes is a list in the order of `time_us`, so the page
// only selects what had happened at its cursor. A `frame` of 0 means that no request caused it.
#pragma once

#include <nlohmann/json.hpp>

#include "labs/grader/model/model.h"

namespace kraftlab {

// Returns the run's pictures as an array of objects, each with its `kind`.
nlohmann::ordered_json pictures_of(const Model& model);

}  // namespace kraftlab
