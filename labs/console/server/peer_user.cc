#include "labs/console/server/peer_user.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cstdint>
#include <cstring>

#include "labs/local/os/descriptor.h"

namespace kraftlab::console {
namespace {

struct SocketQuestion {
  nlmsghdr header;
  inet_diag_req_v2 about;
};

struct SocketDescription {
  nlmsghdr header;
  inet_diag_msg socket;
};

// `name_of` is getpeername or getsockname. Returns the address family, or AF_UNSPEC.
uint8_t copy_socket_end(int socket, decltype(getpeername) name_of, void* address, uint16_t& port) {
  sockaddr_in6 end{};
  socklen_t size = sizeof end;
  if (name_of(socket, static_cast<sockaddr*>(static_cast<void*>(&end)), &size) != 0) {
    return AF_UNSPEC;
  }
  sockaddr_in as_v4{};
  std::memcpy(&as_v4, &end, sizeof as_v4);
  if (end.sin6_family == AF_INET6) {
    std::memcpy(address, &end.sin6_addr, sizeof end.sin6_addr);
  } else {
    std::memcpy(address, &as_v4.sin_addr, sizeof as_v4.sin_addr);
  }
  port = as_v4.sin_port;  // IPv4 and IPv6 addresses have the port at the same offset.
  return static_cast<uint8_t>(end.sin6_family);
}

}  // namespace

std::optional<uid_t> user_of_peer(int socket) {
  SocketQuestion question{};
  question.header.nlmsg_len = sizeof question;
  question.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  question.header.nlmsg_flags = NLM_F_REQUEST;
  question.about.sdiag_protocol = IPPROTO_TCP;
  inet_diag_sockid& id = question.about.id;  // the peer's socket has the peer's end as its source
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  question.about.sdiag_family = copy_socket_end(socket, getpeername, &id.idiag_src, id.idiag_sport);
  if (question.about.sdiag_family == AF_UNSPEC ||
      copy_socket_end(socket, getsockname, &id.idiag_dst, id.idiag_dport) == AF_UNSPEC) {
    return std::nullopt;
  }
  const Descriptor kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  SocketDescription found{};
  const bool is_described = send(kernel.get(), &question, sizeof question, 0) > 0 &&
                            recv(kernel.get(), &found, sizeof found, MSG_DONTWAIT) > 0 &&
                            found.header.nlmsg_type == SOCK_DIAG_BY_FAMILY;
  // The kernel names root as the owner of a closed socket, and may describe a listening one instead.
  return is_described && found.socket.idiag_state == TCP_ESTABLISHED
             ? std::optional(found.socket.idiag_uid)
             : std::nullopt;
}

}  // namespace kraftlab::console
