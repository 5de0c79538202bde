#include "broker/zookeeper/client.h"

#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "broker/base/text.h"

namespace kafka::zookeeper {
namespace {

constexpr int32_t session_timeout_ms = 30'000;
constexpr int32_t answer_bytes_max = 64 << 20;

std::unexpected<Error> network_failure(std::string why) {
  return fail(ErrorCode::NetworkException, std::move(why));
}

std::unexpected<Error> failure_of_errno() {
  const bool timed_out = errno == EAGAIN || errno == EINPROGRESS;
  return network_failure(timed_out ? "no answer in time" : std::strerror(errno));
}

std::unexpected<Error> other_protocol() {
  return network_failure("the answer is not in ZooKeeper's protocol");
}

std::string name_of(Code code) {
  switch (code) {
    case Code::Unimplemented:
      return "Unimplemented";
    case Code::BadArguments:
      return "BadArguments";
    case Code::NoNode:
      return "NoNode";
    default:
      return fmt::format("error {}", static_cast<int32_t>(code));
  }
}

}  // namespace

Result<ConnectString> parse_connect_string(std::string_view text) {
  text = trim(text);
  const size_t slash = std::min(text.find('/'), text.size());
  ConnectString address;
  address.chroot = text.substr(slash);
  while (address.chroot.ends_with('/')) {
    address.chroot.pop_back();
  }
  std::vector<std::string> servers = split_list(text.substr(0, slash));
  for (std::string& server : servers) {
    if (server.ends_with(']') || server.find(':') == std::string::npos) {
      server += fmt::format(":{}", default_port);
    }
  }
  auto parsed = parse_bootstrap_servers(join_with(",", servers));
  if (!parsed || parsed->empty() || address.chroot.find("//") != std::string::npos) {
    return fail(ErrorCode::InvalidConfig,
                fmt::format("\"{}\" is not an address of ZooKeeper. Write host:port, as in "
                            "localhost:2181",
                            text));
  }
  address.servers = std::move(*parsed);
  return address;
}

class Client::Socket {
 public:
  explicit Socket(int fd) : fd_(fd) {}
  ~Socket() {
    if (fd_ >= 0) {
      ::close(fd_);
    }
  }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  static Result<std::unique_ptr<Socket>> open(const HostPort& server, int32_t timeout_ms) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const std::string port = std::to_string(server.port);
    if (const int error = ::getaddrinfo(server.host.c_str(), port.c_str(), &hints, &found)) {
      return network_failure(::gai_strerror(error));
    }
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
    Error last;
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
      auto socket =
          std::make_unique<Socket>(::socket(one->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
      if (socket->set_timeout(timeout_ms) &&
          ::connect(socket->fd_, one->ai_addr, one->ai_addrlen) == 0) {
        return socket;
      }
      last = failure_of_errno().error();
    }
    return std::unexpected(last);
  }

  // Sends a frame, and returns the next frame without its length.
  Result<Bytes> exchange(std::span<const uint8_t> frame) const {
    while (!frame.empty()) {
      const ssize_t sent = ::send(fd_, frame.data(), frame.size(), MSG_NOSIGNAL);
      if (sent < 0) {
        return failure_of_errno();
      }
      frame = frame.subspan(static_cast<size_t>(sent));
    }
    const Bytes prefix = TRY(receive(sizeof(int32_t)));
    const int32_t length = Reader(prefix).int32();
    if (length < 0 || length > answer_bytes_max) {
      return other_protocol();
    }
    return receive(static_cast<size_t>(length));
  }

 private:
  bool set_timeout(int32_t ms) const {
    const timeval time{ms / 1000, static_cast<suseconds_t>(ms % 1000) * 1000};
    return fd_ >= 0 && ::setsockopt(fd_, SOL_SOCKET, SO_SNDTIMEO, &time, sizeof time) == 0 &&
           ::setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof time) == 0;
  }

  Result<Bytes> receive(size_t count) const {
    Bytes bytes(count);
    for (size_t done = 0; done < count;) {
      const ssize_t received = ::recv(fd_, bytes.data() + done, count - done, 0);
      if (received <= 0) {
        return received == 0 ? network_failure("the server closed the connection")
                             : failure_of_errno();
      }
      done += static_cast<size_t>(received);
    }
    return bytes;
  }

  int fd_;
};

Result<Client> Client::connect(const ConnectString& address, int32_t timeout_ms) {
  const auto open_session = [&](const HostPort& server) -> Result<Client> {
    auto socket = TRY(Socket::open(server, timeout_ms));
    const ConnectRequest request{.timeout_ms = session_timeout_ms,
                                 .password = std::string(password_bytes, '\0')};
    const Bytes answer = TRY(socket->exchange(frame_of(request, false)));
    Reader in(answer);
    const auto response = read<ConnectResponse>(in);
    if (!in.ok() || response.protocol_version != 0 || response.timeout_ms <= 0) {
      return other_protocol();
    }
    return Client(std::move(socket), server, address.chroot);
  };
  std::vector<std::string> failures;
  for (const HostPort& server : address.servers) {
    Result<Client> client = open_session(server);
    if (client) {
      return client;
    }
    failures.push_back(fmt::format("{}: {}", to_string(server), client.error().message));
  }
  return network_failure(join_with("; ", failures));
}

Client::Client(std::unique_ptr<Socket> socket, HostPort server, std::string chroot)
    : socket_(std::move(socket)), server_(std::move(server)), chroot_(std::move(chroot)) {}

Client::Client(Client&& other) noexcept = default;
Client& Client::operator=(Client&& other) noexcept = default;

Client::~Client() {
  if (socket_) {  // if this fails, the session expires by itself
    std::ignore = socket_->exchange(frame_of(RequestHeader{++last_xid_, Op::Close}));
  }
}

std::string Client::on_server(std::string_view path) const {
  return path == "/" && !chroot_.empty() ? chroot_ : chroot_ + std::string(path);
}

template <class Response, class Request>
Result<Response> Client::call(Op op, const Request& request) {
  const Bytes answer = TRY(socket_->exchange(frame_of(RequestHeader{++last_xid_, op}, request)));
  Reader in(answer);
  const auto header = read<ReplyHeader>(in);
  if (in.ok() && header.code != Code::Ok) {
    return fail(header.code == Code::NoNode ? ErrorCode::UnknownTopicOrPartition
                                            : ErrorCode::InvalidRequest,
                fmt::format("{} for {}", name_of(header.code), request.path));
  }
  auto response = read<Response>(in);
  if (!in.ok() || header.xid != last_xid_) {
    return other_protocol();
  }
  return response;
}

Result<Stat> Client::exists(std::string_view path) {
  return call<Stat>(Op::Exists, ReadRequest{on_server(path)});
}

Result<Data> Client::get_data(std::string_view path) {
  return call<Data>(Op::GetData, ReadRequest{on_server(path)});
}

Result<std::vector<std::string>> Client::get_children(std::string_view path) {
  return call<std::vector<std::string>>(Op::GetChildren, ReadRequest{on_server(path)});
}

Result<Stat> Client::set_data(std::string_view path, std::string data) {
  return call<Stat>(Op::SetData, SetDataRequest{on_server(path), std::move(data)});
}

}  // namespace kafka::zookeeper
