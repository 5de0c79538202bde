#include "labs/local/os/abstract_socket.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>

namespace kraftlab {
namespace {

int close_for(int fd, int error) {
  close(fd);
  errno = error;
  return -1;
}

// Creates a socket and applies `call`, which is bind() or connect(). Returns -1 on failure.
int abstract_socket(std::string_view name, int type, int (*call)(int, const sockaddr*, socklen_t)) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const size_t length = name.copy(&address.sun_path[1], sizeof address.sun_path - 1);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + length);
  const int fd = socket(AF_UNIX, type | SOCK_CLOEXEC, 0);
  if (fd < 0) {
    return -1;
  }
  return call(fd, reinterpret_cast<sockaddr*>(&address), size) == 0 ? fd : close_for(fd, errno);
}

int if_of_own_user(int fd) {
  if (fd < 0) {
    return -1;
  }
  ucred peer{};
  socklen_t size = sizeof peer;
  if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) {
    return close_for(fd, errno);
  }
  return peer.uid == geteuid() || peer.uid == 0 ? fd : close_for(fd, EACCES);
}

}  // namespace

int listen_abstract(std::string_view name, int type) {
  const int fd = abstract_socket(name, type, bind);
  return fd < 0 || listen(fd, SOMAXCONN) == 0 ? fd : close_for(fd, errno);
}

int connect_abstract(std::string_view name, int type) {
  return if_of_own_user(abstract_socket(name, type, connect));
}

int accept_own_user(int listener) {
  return if_of_own_user(accept4(listener, nullptr, nullptr, SOCK_CLOEXEC));
}

}  // namespace kraftlab
