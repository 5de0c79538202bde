// Which user of this machine is at the other end of a TCP connection.
#pragma once

#include <sys/types.h>

#include <optional>

namespace kraftlab::console {

// The kernel's word (sock_diag), which no peer can forge. Nothing if the peer is on another machine
// or has closed its end, or if the kernel does not tell.
std::optional<uid_t> user_of_peer(int socket);

}  // namespace kraftlab::console
