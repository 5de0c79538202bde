// Advice for work that a program has left undone. A rule sees only that something is missing, so how
// the program ended decides which advice the run supports.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Makes the program's error the headline, and removes advice that the error makes pointless. A wrong
// request before the error stays the headline, and so does a wrong reaction to a planned fault.
// Returns whether the error has become the headline.
bool lead_with_error(const Model& model, const ProgramError& error, Finding& finding);

// Returns advice for input that a service has not handled, using last_start.h where it can.
// `if_absent` is the advice for a program that has exited without an error, or has never got any
// input.
Message advice_for_unhandled(const Model& model, Message if_absent);

}  // namespace kraftlab
