// Lab 10: which members were removed from the group while they worked, as the requests tell.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

// A running member that was removed, or that left and came back.
struct Dropout {
  uint64_t frame = 0;
  std::string client;
  Message how;
  bool left = false;  // its own client took it out of the group
};

std::vector<Dropout> dropouts_of(const Model& model);

}  // namespace kraftlab
