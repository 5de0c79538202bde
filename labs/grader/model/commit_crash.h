// A program's crash at a database commit (labs/grader/run/database.h). The evidence has it as a deed,
// in the words that a cue must say to cause it (labs/grader/run/crew.h):
//
//   crash program 3: before its database commit to handled, invoices
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/history.h"

namespace kraftlab {

struct CommitCrash {
  int program = 0;
  bool is_after = false;  // false: the transaction was rolled back
  std::string tables;     // that it wrote: "handled, invoices"
};

std::string crash_deed(const CommitCrash& crash);

// Oldest first.
std::vector<CommitCrash> commit_crashes(const History& history);

}  // namespace kraftlab
