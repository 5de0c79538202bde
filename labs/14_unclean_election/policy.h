// Lab 14: what a topic says of unclean elections, as the requests of admin clients tell.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "labs/grader/model/model.h"

namespace kraftlab {

inline constexpr const char* policy_name = "unclean.leader.election.enable";

// What was last said for the topic itself: "true", "false", or nothing.
struct Policy {
  uint64_t frame = 0;
  std::string value;
};

Policy policy_of(const Model& model, std::string_view topic);

}  // namespace kraftlab
