// Lab 10: which members were removed from the group while they worked, as the requests tell.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

Finding nobody_is_evicted(const Model& model);

}  // namespace kraftlab
