#include "labs/local/os/relay.h"

#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <utility>
#include <vector>

namespace kraftlab {

Relay::~Relay() {
  for (const Connection& connection : connections_) {
    connection.close();
  }
}

void Relay::watch(int fd, Handler on_readable) {
  handlers_[fd] = std::make_shared<Handler>(std::move(on_readable));
}

void Relay::add(int accepted, const sockaddr_in& target, IsPaused is_paused) {
  Connection& connection = connections_.emplace_back();
  connection.sides[0].fd = accepted;
  connection.target = target;
  connection.is_paused = std::move(is_paused);
}

void Relay::run_once(int timeout_ms) {
  std::vector<pollfd> polled;
  for (Connection& connection : connections_) {
    const bool is_paused = connection.is_paused && connection.is_paused();
    if (!is_paused && connection.sides[1].fd < 0) {
      connection.connect();
    }
    timeout_ms = connection.is_broken ? 0 : timeout_ms;
    for (size_t side = 0; side < 2; ++side) {
      // poll() reports the end of a socket again and again, even if no event is wanted.
      const short events = is_paused ? short{0} : connection.wanted_events(side);
      polled.push_back({.fd = events != 0 ? connection.sides[side].fd : -1, .events = events});
    }
  }
  // The pointers are weak, because a handler may remove another handler or itself.
  std::vector<std::weak_ptr<Handler>> handlers;
  for (const auto& [fd, handler] : handlers_) {
    polled.push_back({.fd = fd, .events = POLLIN});
    handlers.push_back(handler);
  }
  // If a signal interrupts poll(), no descriptor is marked as ready.
  ::poll(polled.data(), polled.size(), timeout_ms);

  size_t next = 0;
  for (Connection& connection : connections_) {
    if (polled[next].revents != 0 || polled[next + 1].revents != 0) {
      connection.on_ready();
    }
    if (connection.is_over()) {
      connection.close();
    }
    next += 2;
  }
  connections_.remove_if(std::mem_fn(&Connection::is_over));
  for (const auto& watched : handlers) {
    if (const auto handler = watched.lock(); polled[next++].revents != 0 && handler) {
      (*handler)();
    }
  }
}

void Relay::Connection::connect() {
  sides[1].fd = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  const int yes = 1;
  for (const Side& side : sides) {
    ::setsockopt(side.fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  }
  const auto* address = reinterpret_cast<const sockaddr*>(&target);
  is_broken = ::connect(sides[1].fd, address, sizeof target) != 0 && errno != EINPROGRESS;
}

short Relay::Connection::wanted_events(size_t side) const {
  if (is_broken || !is_connected) {
    return !is_broken && side == 1 ? POLLOUT : 0;
  }
  const bool reads = sides[side].unsent.empty() && !sides[side].has_ended;
  return static_cast<short>((reads ? POLLIN : 0) | (sides[1 - side].unsent.empty() ? 0 : POLLOUT));
}

void Relay::Connection::on_ready() {
  if (is_connected) {
    is_broken = !forward(sides[0], sides[1].fd) || !forward(sides[1], sides[0].fd);
    return;
  }
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(sides[1].fd, SOL_SOCKET, SO_ERROR, &error, &size);
  is_connected = error == 0;
  is_broken = error != 0;
}

bool Relay::forward(Side& from, int to) {
  if (from.unsent.empty() && !from.has_ended) {
    std::array<char, 64 << 10> buffer;
    const ssize_t received = ::recv(from.fd, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (received < 0) {
      return errno == EAGAIN;
    }
    from.unsent.assign(buffer.data(), static_cast<size_t>(received));
    from.has_ended = received == 0;
    if (from.has_ended) {
      ::shutdown(to, SHUT_WR);
    }
  }
  while (!from.unsent.empty()) {
    const ssize_t sent =
        ::send(to, from.unsent.data(), from.unsent.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0) {
      return errno == EAGAIN;
    }
    from.unsent.erase(0, static_cast<size_t>(sent));
  }
  return true;
}

bool Relay::Connection::is_over() const {
  return is_broken || (sides[0].has_ended && sides[1].has_ended);
}

void Relay::Connection::close() const {
  const linger reset{.l_onoff = is_broken ? 1 : 0, .l_linger = 0};
  for (const Side& side : sides) {
    if (side.fd >= 0) {
      ::setsockopt(side.fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
      ::close(side.fd);
    }
  }
}

}  // namespace kraftlab
