// What the requests tell about a share group (KIP-932): which records a member acquired, and what it
// said about them. Acknowledgements travel in a ShareAcknowledge, or in the member's next ShareFetch.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

enum class AcknowledgeType : int8_t { Gap = 0, Accept = 1, Release = 2, Reject = 3, Renew = 4 };

// "Accept"
const char* verb_of(AcknowledgeType type);

// A ShareFetch or a ShareAcknowledge.
struct ShareFact : Fact {
  std::string group;
  std::string member;
  std::string topic;  // empty: the request failed as a whole
  int32_t partition = 0;
};

struct ShareRange : ShareFact {
  int64_t first = 0;
  int64_t last = 0;

  bool contains(int64_t offset) const { return first <= offset && offset <= last; }
  int64_t size() const { return last - first + 1; }
};

// Locked for the member at `handled_us`. If `answered_us` is 0, the member never got the records.
struct AcquiredRange : ShareRange {
  int16_t delivery_count = 0;
  int32_t lock_ms = 0;
  int32_t max_records = 0;  // of the request; only the mode record_limit keeps strictly to it
};

// It counts from `arrived_us`, if it took_effect().
struct AcknowledgedRange : ShareRange {
  AcknowledgeType type = AcknowledgeType::Gap;
};

// All three are by frame. In one ShareFetch, the acknowledgements come before the acquisitions.
std::vector<AcquiredRange> acquisitions_of(const Model& model);
std::vector<AcknowledgedRange> acknowledgements_of(const Model& model);

}  // namespace kraftlab
