#include "labs/grader/proxy/upstream.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "broker/io/network.h"

namespace kraftlab {

using kafka::Result;

Result<kafka::NetAddress> find_address(const std::string& host, int32_t port) {
  addrinfo wanted{};
  wanted.ai_family = AF_UNSPEC;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int problem = getaddrinfo(host.c_str(), std::to_string(port).c_str(), &wanted, &found);
  if (problem != 0) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig,
                       fmt::format("{}: {}", host, gai_strerror(problem)));
  }
  const addrinfo* best = found;  // brokers listen at IPv4 addresses more often: localhost has both
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    best = each->ai_family == AF_INET && best->ai_family != AF_INET ? each : best;
  }
  kafka::NetAddress address;
  address.family = best->ai_family;
  address.length = best->ai_addrlen;
  std::memcpy(address.bytes.data(), best->ai_addr, best->ai_addrlen);
  freeaddrinfo(found);
  return address;
}

Result<std::unique_ptr<Upstream>> Upstream::connect(kafka::EventLoop& loop,
                                                    const BrokerRoute& broker,
                                                    Events events) {
  int fd = -1;
  if (broker.security) {
    fd = TRY(start_relay(broker.name, broker.security));
  } else if (const auto started = loop.network().start_connect(broker.address)) {
    fd = *started;
  } else {
    return kafka::fail(kafka::ErrorCode::BrokerNotAvailable, std::strerror(started.error()));
  }
  auto upstream = std::unique_ptr<Upstream>(new Upstream(std::move(events)));
  upstream->watch_ = loop.watch(fd, *upstream);
  upstream->stream_ = loop.network().stream(fd);
  upstream->watch_->await_writable();
  return upstream;
}

void Upstream::send(std::span<const uint8_t> frame) {
  const uint32_t size = htonl(static_cast<uint32_t>(frame.size()));
  const bool idle = unsent_.empty() && is_connected_;
  unsent_.append(reinterpret_cast<const char*>(&size), sizeof size);
  unsent_.append(reinterpret_cast<const char*>(frame.data()), frame.size());
  if (idle && !ended_) {
    on_writable();
  }
}

void Upstream::on_writable() {
  if (!is_connected_) {
    if (const int error = kafka::posix_network().connect_outcome(watch_->fd()); error != 0) {
      end(std::strerror(error));
      return;
    }
    is_connected_ = true;
    watch_->await_readable();
  }
  while (!unsent_.empty()) {
    const ssize_t sent = ::send(watch_->fd(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
    if (sent > 0) {
      unsent_.erase(0, static_cast<size_t>(sent));
    } else if (errno == EAGAIN) {
      watch_->await_writable();
      return;
    } else if (errno != EINTR) {
      end(std::strerror(errno));
      return;
    }
  }
}

void Upstream::on_readable() {
  const auto status = reader_.read(*stream_);
  while (!ended_) {
    const auto frame = reader_.next();
    if (!frame) {
      break;
    }
    events_.on_answer(*frame);
  }
  if (ended_) {
    return;
  }
  if (reader_.refused_length()) {
    end("an answer is too long");
  } else if (status == kafka::FrameReader::Status::Closed) {
    end("the broker closed the connection");
  } else if (status == kafka::FrameReader::Status::Failed) {
    end(std::strerror(errno));
  } else {
    watch_->await_readable();
  }
}

void Upstream::end(std::string_view reason) {
  if (!ended_) {
    ended_ = true;
    events_.on_end(reason);
  }
}

}  // namespace kraftlab
