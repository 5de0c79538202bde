// The fault `handover TOPIC at offsets N and M`: its text, its offsets, and what its recording shows.
// handover.h carries it out. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "labs/grader/model/model.h"
#include "protocol/result.h"

namespace kraftlab {

// In each partition, the second copy of the service gets the offsets in [away, back).
struct HandoverPlan {
  std::string topic;
  int64_t away = 0;
  int64_t back = 0;

  [[nodiscard]] std::string text() const;
};

// Returns nothing if the text is another kind of fault.
kafka::Result<std::optional<HandoverPlan>> parse_handover(std::string_view fault);

// Chooses offsets at which the records of one key go to the first copy, to the second, and to the
// first again. Returns nothing if no partition of the topic has two records.
std::optional<HandoverPlan> choose_handover(const Model& model, const std::string& topic);

// Returns a sentence if the second copy restored state from a topic that the service writes, and the
// first copy took its partitions back without reading that topic. Otherwise the result is empty.
std::string missing_restore(const Model& model, int first_copy, int second_copy);

}  // namespace kraftlab
