// With a client's defaults, a group waits up to 45 s for a member that died, and readers wait 60 s
// for its transaction. This has the effect of those timeouts at once, and only for one program.
#pragma once

#include <string>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct Expiry {
  std::string bootstrap;
  std::string login;  // a file with client properties; empty: none is needed
  int process_group = 0;
  // Then its transactions are aborted, and a static member keeps its partitions for its successor.
  // Otherwise the program is only removed from its groups, and must be in one.
  bool has_exited = true;
};

// Sends its requests as grader_client_id.
Result<> expire_sessions(const Model& model, const Expiry& expiry);

}  // namespace kraftlab
