#include "broker/client/connection.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <memory>
#include <thread>
#include <utility>

#include "broker/client/common/console.h"
#include "broker/client/connection_failures.h"
#include "broker/client/worker.h"

namespace kafka {

namespace {

// The largest response that the client accepts. Brokers send far less.
constexpr size_t frame_bytes_max = 512u << 20;

void set_socket_option(int fd, int level, int option, int value) {
  if (value > 0) {
    ::setsockopt(fd, level, option, &value, sizeof(value));
  }
}

// The result of getaddrinfo(). The other members may be read once `is_done` is true.
struct NameLookup {
  void run(const HostPort& address, int family, int flags) {
    const addrinfo hints{.ai_flags = flags, .ai_family = family, .ai_socktype = SOCK_STREAM};
    addrinfo* found = nullptr;
    error =
        ::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found);
    targets.reset(found);
  }

  int error = 0;
  std::unique_ptr<addrinfo, void (*)(addrinfo*)> targets{nullptr, ::freeaddrinfo};
  std::atomic<bool> is_done = false;
};

// Looks a name up on a thread of its own, because getaddrinfo() cannot be interrupted, and a dead
// container's name can take ten seconds to fail. Returns a descriptor that becomes ready when the
// lookup is done, or -1.
int start_name_lookup(std::shared_ptr<NameLookup> lookup, HostPort address, int family) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return -1;
  }
  std::thread([lookup = std::move(lookup), address = std::move(address), family, end = ends[1]] {
    lookup->run(address, family, 0);
    lookup->is_done = true;
    ::close(end);
  }).detach();
  return ends[0];
}

}  // namespace

Result<ClientConnection> ClientConnection::open(const HostPort& address,
                                                const NetworkConfig& config, int64_t deadline_ms,
                                                int cancel_descriptor, KeepWaiting keep_waiting) {
  ClientConnection connection(address, cancel_descriptor);
  connection.keep_waiting_ = std::move(keep_waiting);
  const auto unresolved = [&](const char* reason) {
    return connection.broken(
        fmt::format("the name \"{}\" does not resolve: {}", address.host, reason));
  };
  const auto lookup = std::make_shared<NameLookup>();
  lookup->run(address, config.address_family, AI_NUMERICHOST);
  if (lookup->error != 0) {
    connection.fd_ = start_name_lookup(lookup, address, config.address_family);
    if (connection.fd_ < 0) {
      return connection.broken(std::strerror(errno));
    }
    if (!connection.wait_for(POLLIN, deadline_ms) || !lookup->is_done) {
      return unresolved("the name server has not responded");
    }
  }
  if (lookup->error != 0) {
    return unresolved(::gai_strerror(lookup->error));
  }
  int error = ETIMEDOUT;
  for (const addrinfo* target = lookup->targets.get(); target != nullptr && error != 0;
       target = target->ai_next) {
    error = connection.connect(*target, config, deadline_ms);
  }
  if (error != 0) {
    return connection.broken(std::strerror(error));
  }
  if (config.tls) {
    connection.tls_.emplace(*config.tls, address.host);
    TRY(connection.complete_handshake(deadline_ms));
  }
  return connection;
}

int ClientConnection::connect(const addrinfo& target, const NetworkConfig& config,
                              int64_t deadline_ms) {
  if (fd_ >= 0) {
    ::close(fd_);
  }
  fd_ = ::socket(target.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (fd_ < 0) {
    return errno;
  }
  set_socket_option(fd_, SOL_SOCKET, SO_SNDBUF, config.send_buffer_bytes);
  set_socket_option(fd_, SOL_SOCKET, SO_RCVBUF, config.receive_buffer_bytes);
  set_socket_option(fd_, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_socket_option(fd_, IPPROTO_TCP, TCP_NODELAY, 1);
  if (::connect(fd_, target.ai_addr, target.ai_addrlen) != 0 && errno != EINPROGRESS) {
    return errno;
  }
  int error = ETIMEDOUT;
  if (wait_for(POLLOUT, deadline_ms)) {
    socklen_t size = sizeof(error);
    ::getsockopt(fd_, SOL_SOCKET, SO_ERROR, &error, &size);
  }
  return error;
}

Result<> ClientConnection::complete_handshake(int64_t deadline_ms) {
  for (;;) {
    const bool done = TRY(tls_->handshake());
    TRY(write_socket(tls_->take_output(), deadline_ms));
    if (done) {
      return {};
    }
    TRY(pass_input_to_tls(deadline_ms));
  }
}

ClientConnection::ClientConnection(ClientConnection&& other) noexcept
    : address_(std::move(other.address_)),
      cancel_descriptor_(other.cancel_descriptor_),
      keep_waiting_(std::move(other.keep_waiting_)),
      fd_(std::exchange(other.fd_, -1)),
      tls_(std::move(other.tls_)) {}

ClientConnection& ClientConnection::operator=(ClientConnection&& other) noexcept {
  std::swap(address_, other.address_);
  std::swap(cancel_descriptor_, other.cancel_descriptor_);
  std::swap(keep_waiting_, other.keep_waiting_);
  std::swap(fd_, other.fd_);
  std::swap(tls_, other.tls_);
  return *this;
}

ClientConnection::~ClientConnection() {
  if (fd_ >= 0) {
    ::close(fd_);
  }
}

Result<> ClientConnection::send(std::span<const uint8_t> frame, int64_t deadline_ms) {
  if (!tls_) {
    return write_socket(frame, deadline_ms);
  }
  TRY(tls_->write(frame));
  return write_socket(tls_->take_output(), deadline_ms);
}

Result<Bytes> ClientConnection::receive(int64_t deadline_ms) {
  std::array<uint8_t, 4> prefix{};
  TRY(receive_all(prefix, deadline_ms));
  const int32_t size = Reader(prefix).int32();
  if (size < 4 || static_cast<size_t>(size) > frame_bytes_max) {
    return broken(fmt::format("answered with a frame of {} bytes: {}", size, not_a_broker));
  }
  Bytes body;
  // The buffer grows as bytes arrive, so a wrong size prefix causes no large allocation.
  while (body.size() < static_cast<size_t>(size)) {
    const size_t begin = body.size();
    body.resize(std::min<size_t>(static_cast<size_t>(size), begin + (2u << 20)));
    TRY(receive_all(std::span(body).subspan(begin), deadline_ms));
  }
  return body;
}

bool ClientConnection::wait_for_input(int64_t deadline_ms, int wake_descriptor) const {
  return (tls_ && tls_->has_input()) || wait_for(POLLIN, deadline_ms, wake_descriptor);
}

bool ClientConnection::is_closed_by_peer() const {
  return wait_for(POLLRDHUP, 0);
}

Result<> ClientConnection::receive_all(std::span<uint8_t> bytes, int64_t deadline_ms) {
  while (!bytes.empty()) {
    const size_t count = TRY(tls_ ? tls_->read(bytes) : read_socket(bytes, deadline_ms));
    if (count == 0) {
      TRY(pass_input_to_tls(deadline_ms));
    }
    bytes = bytes.subspan(count);
  }
  return {};
}

Result<> ClientConnection::pass_input_to_tls(int64_t deadline_ms) {
  std::array<uint8_t, 1 << 15> encrypted{};
  const size_t count = TRY(read_socket(encrypted, deadline_ms));
  tls_->add_input(std::span(encrypted).first(count));
  return {};
}

Result<> ClientConnection::write_socket(std::span<const uint8_t> bytes, int64_t deadline_ms) {
  while (!bytes.empty()) {
    const ssize_t n = ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (n > 0) {
      bytes = bytes.subspan(static_cast<size_t>(n));
    } else if (errno != EAGAIN && errno != EINTR) {
      return broken(std::strerror(errno));
    } else if (!wait_for(POLLOUT, deadline_ms)) {
      return broken("accepts no more bytes");
    }
  }
  return {};
}

Result<size_t> ClientConnection::read_socket(std::span<uint8_t> bytes, int64_t deadline_ms) {
  for (;;) {
    const ssize_t n = ::recv(fd_, bytes.data(), bytes.size(), 0);
    if (n > 0) {
      return static_cast<size_t>(n);
    }
    if (n == 0) {
      return broken(std::string(closed_before_response));
    }
    if (errno != EAGAIN && errno != EINTR) {
      return broken(std::strerror(errno));
    }
    if (!wait_for(POLLIN, deadline_ms)) {
      return fail(ErrorCode::RequestTimedOut,
                  kafka::to_string(address_) + ": no answer within the time limit");
    }
  }
}

bool ClientConnection::wait_for(short events, int64_t deadline_ms, int wake_descriptor) const {
  std::array<pollfd, 3> waited = {pollfd{fd_, events, 0}, pollfd{cancel_descriptor_, POLLIN, 0},
                                  pollfd{wake_descriptor, POLLIN, 0}};
  const auto is_ready = [](const pollfd& one) { return one.revents != 0; };
  for (;;) {
    const int64_t until_ms =
        keep_waiting_ ? std::min(deadline_ms, steady_clock_ms() + first_look_ms) : deadline_ms;
    poll_until(waited, until_ms);
    if (until_ms == deadline_ms || std::ranges::any_of(waited, is_ready) || !keep_waiting_()) {
      return is_ready(waited[0]);
    }
  }
}

std::unexpected<Error> ClientConnection::broken(std::string_view what) const {
  return fail(ErrorCode::NetworkException, fmt::format("{}: {}", kafka::to_string(address_), what));
}

}  // namespace kafka
