#include "labs/grader/proxy/relay.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "broker/client/broker_link.h"
#include "labs/grader/proxy/request_head.h"
#include "protocol/api/17_sasl_handshake.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "protocol/frame.h"

namespace kraftlab {
namespace {

constexpr int64_t login_ms_max = 10'000;
// The relay has no timeout of its own: the client decides how long it waits.
constexpr int64_t no_deadline = INT64_MAX;

// Sends one login request and returns its response, in a version that every broker since 1.0 knows.
// BrokerLink is not used because it would send ApiVersions first. A broker allows that only once
// before a login, and the client has already sent it.
template <class Response, class Request>
kafka::Result<Response> ask_for_login(kafka::ClientConnection& broker, const Request& request,
                                      int16_t version) {
  const int64_t deadline_ms = kafka::steady_clock_ms() + login_ms_max;
  kafka::Writer out;
  TRY(kafka::encode_request_frame({std::to_underlying(Request::key), version, 0, "kraftlab-tap"},
                                  request, out));
  TRY(broker.send(out.bytes(), deadline_ms));
  const auto frame = TRY(broker.receive(deadline_ms));
  const auto answer = TRY(kafka::decode_response_frame(frame, Request::key, version));
  auto response = TRY(kafka::decode<Response>(answer.body, version));
  if (const auto code = static_cast<kafka::ErrorCode>(response.error_code);
      code != kafka::ErrorCode::None) {
    return kafka::fail(code, fmt::format("the tap cannot log in: {}", kafka::name(code)));
  }
  return response;
}

kafka::Result<> log_in_for_client(kafka::ClientConnection& broker, const kafka::SaslLogin& login) {
  TRY(ask_for_login<kafka::SaslHandshakeResponse>(broker,
                                                  kafka::SaslHandshakeRequest{login.mechanism}, 1));
  const auto exchange = [&](const std::string& message) -> kafka::Result<std::string> {
    const kafka::SaslAuthenticateRequest request{kafka::Bytes(message.begin(), message.end())};
    const auto response = TRY(ask_for_login<kafka::SaslAuthenticateResponse>(broker, request, 0));
    return std::string(response.auth_bytes.begin(), response.auth_bytes.end());
  };
  return kafka::authenticate(login, broker.address().host, exchange);
}

// read_from_upstream() and write_to_upstream() return false when the Upstream has closed its end.
bool read_from_upstream(int fd, std::span<uint8_t> bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::recv(fd, bytes.data(), bytes.size(), 0);
    if (count > 0) {
      bytes = bytes.subspan(static_cast<size_t>(count));
    } else if (count == 0 || errno != EINTR) {
      return false;
    }
  }
  return true;
}

bool write_to_upstream(int fd, std::span<const uint8_t> answer) {
  kafka::Writer frame;
  const size_t begin = kafka::begin_frame(frame);
  frame.raw(answer);
  kafka::end_frame(frame, begin);
  for (std::span<const uint8_t> bytes = frame.bytes(); !bytes.empty();) {
    const ssize_t count = ::send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (count > 0) {
      bytes = bytes.subspan(static_cast<size_t>(count));
    } else if (errno != EINTR) {
      return false;
    }
  }
  return true;
}

// Reads the next request, including its size prefix. The proxy's Server has already checked that
// size.
std::optional<kafka::Bytes> next_relayed_frame(int fd) {
  kafka::Bytes frame(kafka::frame_size_bytes);
  if (!read_from_upstream(fd, frame)) {
    return std::nullopt;
  }
  frame.resize(frame.size() + static_cast<size_t>(kafka::Reader(frame).int32()));
  if (!read_from_upstream(fd, std::span(frame).subspan(kafka::frame_size_bytes))) {
    return std::nullopt;
  }
  return frame;
}

// Forwards one request at a time, as a broker handles them, so that neither side can block the
// other's writes.
kafka::Result<> run_relay(int fd, const kafka::HostPort& address,
                          const kafka::NetworkConfig& security) {
  auto broker = TRY(kafka::ClientConnection::open(address, security,
                                                  kafka::steady_clock_ms() + login_ms_max, -1));
  bool needs_login = security.sasl.has_value();
  while (const auto frame = next_relayed_frame(fd)) {
    const auto request = TRY(read_request_head(std::span(*frame).subspan(kafka::frame_size_bytes)));
    if (request.key != kafka::ApiKey::ApiVersions && std::exchange(needs_login, false) &&
        request.key != kafka::ApiKey::SaslHandshake) {
      TRY(log_in_for_client(broker, *security.sasl));
    }
    TRY(broker.send(*frame, no_deadline));
    if (request.has_response) {
      const auto answer = TRY(broker.receive(no_deadline));
      if (!write_to_upstream(fd, answer)) {
        break;
      }
    }
    if (broker.wait_for_input(no_deadline, fd) && broker.is_closed_by_peer()) {
      break;
    }
  }
  return {};
}

}  // namespace

kafka::Result<int> start_relay(kafka::HostPort broker, ClientSecurity security) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return kafka::fail(kafka::ErrorCode::BrokerNotAvailable, std::strerror(errno));
  }
  ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  try {
    std::thread([fd = ends[1], broker = std::move(broker), security = std::move(security)] {
      if (const auto done = run_relay(fd, broker, *security); !done) {
        spdlog::error("{}", done.error().message);
      }
      ::close(fd);
    }).detach();
  } catch (const std::system_error& error) {
    ::close(ends[0]);
    ::close(ends[1]);
    return kafka::fail(kafka::ErrorCode::BrokerNotAvailable, error.what());
  }
  return ends[0];
}

}  // namespace kraftlab
