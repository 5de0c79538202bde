// PortClaim: reserves a port number among the programs of kraftlab that run at the same time.
//
// That nobody listens on a port says little: its owner may be about to start, or may have been
// killed for a moment. A claim is the name of an abstract Unix socket. So it does not use the port,
// and it ends with its process.
#pragma once

#include <cstdint>
#include <memory>

namespace kraftlab {

class PortClaim {
 public:
  // Null if somebody has claimed this port.
  static std::unique_ptr<PortClaim> of(uint16_t port);
  ~PortClaim();
  PortClaim(const PortClaim&) = delete;
  PortClaim& operator=(const PortClaim&) = delete;

 private:
  explicit PortClaim(int fd) : fd_(fd) {}

  int fd_;
};

}  // namespace kraftlab
