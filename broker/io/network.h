// Network: a node's socket calls. Descriptors are plain numbers, and errors are those of the
// system: a call that fails returns -1 and sets errno.
//
// There is one virtual call per system call, and no other layer between a node and its connections.
// The system's network passes the calls on; a simulation (tests/sim) answers them itself.
#pragma once

#include <expected>
#include <memory>

#include "broker/io/listen_socket.h"
#include "broker/io/resolver.h"
#include "broker/io/stream.h"
#include "protocol/result.h"

namespace kafka {

class Network {
 public:
  virtual ~Network() = default;

  virtual Result<ListenSocket> listen(const ListenAddress& address) = 0;
  virtual int accept(int fd) = 0;
  // Opens a socket and starts to connect; returns errno if that fails at once.
  virtual std::expected<int, int> start_connect(const NetAddress& address) = 0;
  // The result of the attempt: 0, or an errno.
  virtual int connect_outcome(int fd) = 0;

  // The size of the kernel's buffer. A network without a kernel has none.
  virtual void set_receive_buffer(int /*fd*/, int32_t /*bytes*/) {}

  // What a connected socket carries.
  virtual std::unique_ptr<Stream> stream(int fd) = 0;
  virtual void close(int fd) = 0;

  virtual SocketAddress peer_of(int fd) = 0;
  virtual SocketAddress local_of(int fd) = 0;
};

// The system's.
Network& posix_network();

}  // namespace kafka
