// PeerProcess: which program is at the other end of a connection, if it runs on this computer. Two
// programs with the same client id are told apart by it, in a graded run and in the console.
//
// The kernel names the socket at the other end (sock_diag), and /proc/PID/fd shows whose it is. This
// finds no program of another computer, container or user. The programs of the grader or test that started
// this node are searched first, and then all others from the newest on. That takes milliseconds: io/peer_lookup.h.
// The search has no limit, because a program that is found for only some connections looks like two.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace kafka::evidence {

struct ConnectionEnds {
  std::string peer_host;
  uint16_t peer_port = 0;
  std::string local_host;
  uint16_t local_port = 0;
};

struct PeerProcess {
  int32_t id = 0;     // 0: not known
  int32_t group = 0;  // what a shell or the grader started together with it

  bool operator==(const PeerProcess&) const = default;
};

// The inode of the peer's socket; 0 if it is not on this computer.
uint32_t socket_of_peer(const ConnectionEnds& ends);
bool owns_socket(pid_t process, uint32_t socket);

// One for each connection, from one pass over the processes.
std::vector<PeerProcess> processes_of_peers(std::span<const ConnectionEnds> connections);

}  // namespace kafka::evidence
