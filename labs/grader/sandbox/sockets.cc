#include "labs/grader/sandbox/sockets.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstring>

namespace kraftlab {
namespace {

constexpr size_t sockets_max = 16;
constexpr size_t connections_max = 512;

struct Control {
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sockets_max * sizeof(int))> bytes{};
};

}  // namespace

bool send_sockets(int to, const std::vector<int>& sockets) {
  char count = static_cast<char>(sockets.size());
  iovec data{.iov_base = &count, .iov_len = 1};
  Control control;
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  if (!sockets.empty() && sockets.size() <= sockets_max) {
    message.msg_control = control.bytes.data();
    message.msg_controllen = CMSG_SPACE(sockets.size() * sizeof(int));
    cmsghdr* head = CMSG_FIRSTHDR(&message);
    head->cmsg_level = SOL_SOCKET;
    head->cmsg_type = SCM_RIGHTS;
    head->cmsg_len = CMSG_LEN(sockets.size() * sizeof(int));
    std::memcpy(CMSG_DATA(head), sockets.data(), sockets.size() * sizeof(int));
  }
  return sockets.size() <= sockets_max && sendmsg(to, &message, MSG_NOSIGNAL) == 1;
}

std::vector<int> receive_sockets(int from) {
  char count = 0;
  iovec data{.iov_base = &count, .iov_len = 1};
  Control control;
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control.bytes.data();
  message.msg_controllen = control.bytes.size();
  if (recvmsg(from, &message, MSG_CMSG_CLOEXEC) != 1) {
    return {};
  }
  const cmsghdr* head = CMSG_FIRSTHDR(&message);
  if (head == nullptr || head->cmsg_type != SCM_RIGHTS) {
    return {};
  }
  std::vector<int> sockets((head->cmsg_len - CMSG_LEN(0)) / sizeof(int));
  std::memcpy(sockets.data(), CMSG_DATA(head), sockets.size() * sizeof(int));
  return sockets;
}

void relay_outside(Relay& relay, int listener) {
  relay.watch(listener, [&relay, listener] {
    const int accepted = accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (accepted < 0) {
      return;
    }
    sockaddr_in address{};
    socklen_t length = sizeof address;
    if (relay.connection_count() < connections_max &&
        getsockname(listener, reinterpret_cast<sockaddr*>(&address), &length) == 0) {
      relay.add(accepted, address);
    } else {
      close(accepted);
    }
  });
}

}  // namespace kraftlab
