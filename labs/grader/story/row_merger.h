// RowMerger: makes rows of calls and marks, and groups the rows into beats.
//
// A beat is a mark, a call that stands alone, or ordinary calls without a pause. Inside a beat, calls
// fold into one row only if that row is still true: the same program, node, request, partition and
// result, and adjoining offsets. A call whose offsets do not adjoin begins the next beat.
//
// Routine calls never end or prolong a beat of other calls, so hiding them changes no other row.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/story/rows.h"

namespace kraftlab {

class RowMerger {
 public:
  explicit RowMerger(size_t beat_calls_max = SIZE_MAX) : beat_calls_max_(beat_calls_max) {}

  // Adds the next call or mark. They must come in the order of time.
  void add(Moment moment);
  // Adds a row in a beat of its own, without ending the open beat. This suits a row that will be
  // replaced.
  void add_aside(Moment moment);
  // Returns the rows that are new or have grown since the last call, ordered by id.
  std::vector<StoryRow> take();

 private:
  struct Beat {
    uint64_t number = 0;  // The beat's number, or 0 if no beat is open.
    int64_t last_us = 0;
    size_t calls = 0;
    bool is_routine = false;
    std::multimap<std::string, uint64_t> rows;  // The ids of the beat's rows, by Call::object.
  };

  bool continues_beat(const Call& call) const;
  StoryRow* row_like(const Call& call);
  uint64_t add_row(uint64_t beat, Moment moment);

  size_t beat_calls_max_;
  uint64_t beats_ = 0;
  uint64_t ids_ = 0;
  Beat open_;
  // The rows of the open beat, and those that take() has not returned yet, by id.
  std::map<uint64_t, StoryRow> rows_;
  std::set<uint64_t> changed_;
};

}  // namespace kraftlab
