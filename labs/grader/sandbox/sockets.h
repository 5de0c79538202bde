// Sockets between the sandbox and the outside: handed over a Unix socket, and their bytes carried.
//
// Thread: one. POSIX (SCM_RIGHTS).
#pragma once

#include <vector>

#include "labs/local/os/relay.h"

namespace kraftlab {

inline constexpr int sockets_fd = 3;  // where `inside` finds the guard's socket

bool send_sockets(int to, const std::vector<int>& sockets);
// Waits for them; empty when the other side ended before.
std::vector<int> receive_sockets(int from);

// Relays each connection to a listener of the sandbox to the same address outside.
void relay_outside(Relay& relay, int listener);

}  // namespace kraftlab
