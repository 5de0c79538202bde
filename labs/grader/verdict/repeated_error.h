// A request that a program repeats, and that keeps getting the same error. It shows what the program
// waits for, so a verdict need not guess.
#pragma once

#include <optional>

#include "labs/grader/model/model.h"
#include "protocol/api_keys.h"
#include "protocol/error.h"

namespace kraftlab {

struct RepeatedError {
  Fact first;
  Fact last;
  kafka::ApiKey api{};
  kafka::ErrorCode error{};
  size_t count = 0;

  // "frames 40 to 96: OffsetFetch got UNSTABLE_OFFSET_COMMIT 30 times in a row"
  Message line() const;
};

// The longest series that has not ended with another response. Planned errors do not count.
std::optional<RepeatedError> repeated_error_in(const Model& model);

}  // namespace kraftlab
