// Which user of this machine is at the other end of a TCP connection.
#pragma once

#include <sys/types.h>

#include <optional>

namespace kraftlab::console {

// Asks the kernel (sock_diag), so no peer can forge the result. Returns nothing if the peer is on
// another machine or has closed its end, or if the kernel does not tell.
std::optional<uid_t> user_of_peer(int socket);

}  // namespace kraftlab::console
