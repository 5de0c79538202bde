// Stream: the bytes of one connection, both ways, as the broker reads and writes them.
//
//   frame_reader, outbox  <->  Stream  <->  a socket
//
// Over a plain socket each call is one system call (network.cc). TLS is another Stream around that
// one (tls_socket.h), and nothing above this line knows.
//
// Errors are the system's: a call that fails returns -1 and sets errno; EAGAIN asks to be called
// again when the loop says that the socket is ready. The descriptor belongs to the loop's Watch,
// which has to live as long. Core thread.
#pragma once

#include <sys/types.h>
#include <sys/uio.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>

#include "protocol/wire.h"  // FileSlice

namespace kafka {

class Stream {
 public:
  virtual ~Stream() = default;

  // How many bytes came; 0 when the other side has closed.
  virtual ssize_t receive(std::span<uint8_t> out) = 0;
  // Whether the other side has closed, whatever is left to receive.
  virtual bool peer_has_left() = 0;
  // `more` says that a file follows at once.
  virtual ssize_t send(std::span<const iovec> parts, bool more) = 0;
  // What is left of a file's range after its first `sent` bytes.
  virtual ssize_t send_file(const FileSlice& slice, int32_t sent) = 0;
  // Right after a call that failed: why.
  virtual std::string failure() const { return std::strerror(errno); }
};

}  // namespace kafka
