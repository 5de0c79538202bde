// The precompiled header of the quick build for the grader, the labs and the console. It extends
// broker/precompiled.h.
#pragma once

#include "broker/precompiled.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/rule.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::precompiled {

inline void instantiate() {
  using kafka::precompiled::copy_and_move;
  std::ignore = &copy_and_move<RunData>;
  std::ignore = &copy_and_move<Verdict>;
}

}  // namespace kraftlab::precompiled
