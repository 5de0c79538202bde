#include "labs/local/os/port_claim.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>

namespace kraftlab {

// Where such sockets are forbidden, everybody gets the claim.
std::unique_ptr<PortClaim> PortClaim::of(uint16_t port) {
  std::unique_ptr<PortClaim> claim(new PortClaim(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)));
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  fmt::format_to(&address.sun_path[1], "kraftlab-port-{}",
                 port);  // abstract: it begins with a zero
  const bool is_taken =
      bind(claim->fd_, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 &&
      errno == EADDRINUSE;
  return is_taken ? nullptr : std::move(claim);
}

PortClaim::~PortClaim() {
  close(fd_);
}

}  // namespace kraftlab
