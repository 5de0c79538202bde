// How many records a consumer's fetches returned. Offsets alone do not tell: markers, aborted records
// and the gaps of compaction take offsets, too.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "labs/grader/model/model.h"
#include "protocol/api/01_fetch.h"

namespace kraftlab {

// A number of which the recording may show only the bounds.
struct Bounds {
  int64_t low = 0;
  int64_t high = 0;
  bool has_high = true;

  void add(int64_t number) { *this = {low + number, high + number, has_high}; }
  bool is_exact() const { return has_high && low == high; }
};

struct Position {
  const Fetch* last = nullptr;
  // The next offset after the batches that the recording has.
  int64_t offset = 0;
  // If the recording has only the beginning of a long response, the offset at which that response
  // ends at the latest. Otherwise 0.
  int64_t unrecorded_to = 0;
};

// What one consumer fetched from one topic.
struct Fetched {
  const Fetch* first = nullptr;
  const Fetch* first_delivery = nullptr;
  const Fetch* delivery = nullptr;
  Bounds records;
  // The number of aborted records, which a `read_committed` consumer also gets, and skips.
  int64_t aborted = 0;
  int64_t markers = 0;
  bool has_gaps = false;  // Some offsets of the topic have no record.
  std::map<int32_t, Position> positions;

  // `response` matters only for a delivery. From `whole_from_us` on, the recording has every request.
  void add(const Fetch& fetch, const kafka::FetchResponse::PartitionData& response,
           int64_t whole_from_us);
};

}  // namespace kraftlab
