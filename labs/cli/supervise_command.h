// kraftlab supervise -- COMMAND: starts a service inside ./lab run, and again whenever it fails, as a
// container's restart policy does. Only such a program is killed by the fault `crash`.
#pragma once

#include <string>
#include <vector>

namespace kraftlab {

// The status of its last start. After SIGINT, SIGTERM or SIGHUP, which it gets too, it is not started again.
int supervise(const std::vector<std::string>& command);

}  // namespace kraftlab
