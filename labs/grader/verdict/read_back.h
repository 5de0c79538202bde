// A check for the labs about delivery reports. A program that reads the log back learns the same
// without any report, and the broker cannot tell which source it used. So these labs forbid reading
// the log.
#pragma once

#include <optional>
#include <string_view>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Returns a failure if a program learned of records in `topic`, by a Fetch or a ListOffsets, before
// it wrote the last record of `summary`. Otherwise returns nullopt.
std::optional<Finding> check_not_read_back(const Model& model, std::string_view topic,
                                           std::string_view summary, const Message& advice);

}  // namespace kraftlab
