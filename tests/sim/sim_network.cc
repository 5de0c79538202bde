#include "tests/sim/sim_network.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>

#include <cerrno>
#include <cstring>

namespace kafka::sim {

namespace {

class SimStream final : public Stream {
 public:
  SimStream(Wire& wire, Files& files, int fd) : wire_(wire), files_(files), fd_(fd) {}

  ssize_t receive(std::span<uint8_t> out) override { return wire_.receive(fd_, out); }
  bool peer_has_left() override { return wire_.has_ended(fd_); }

  ssize_t send(std::span<const iovec> parts, bool) override {
    Bytes bytes;
    for (const iovec& part : parts) {
      const auto* begin = static_cast<const uint8_t*>(part.iov_base);
      bytes.insert(bytes.end(), begin, begin + part.iov_len);
    }
    return wire_.send(fd_, bytes);
  }

  ssize_t send_file(const FileSlice& slice, int32_t sent) override {
    FileSlice rest = slice;
    rest.position += sent;
    rest.length -= sent;
    Bytes bytes(static_cast<size_t>(rest.length));
    const Result<size_t> read = files_.read_slice(rest, bytes);
    if (!read) {
      errno = EIO;
      return -1;
    }
    bytes.resize(*read);
    return bytes.empty() ? 0 : wire_.send(fd_, bytes);
  }

 private:
  Wire& wire_;
  Files& files_;
  int fd_;
};

}  // namespace

Result<ListenSocket> SimNetwork::listen(const ListenAddress& address) {
  const auto fd = wire_.listen(machine_, life_, address.port);
  if (!fd) {
    return fail(ErrorCode::InvalidConfig, fmt::format("port {} is taken", address.port));
  }
  return ListenSocket{*fd, address.port};
}

int SimNetwork::accept(int fd) {
  if (!wire_.has_descriptor(life_)) {
    errno = EMFILE;
    return -1;
  }
  return wire_.accept(fd);
}

std::expected<int, int> SimNetwork::start_connect(const NetAddress& address) {
  if (!wire_.has_descriptor(life_)) {
    return std::unexpected(EMFILE);
  }
  sockaddr_in target = {};
  std::memcpy(&target, address.bytes.data(), sizeof(target));
  const uint32_t ip = ntohl(target.sin_addr.s_addr);
  return wire_.connect(machine_, life_, static_cast<Machine>(ip & 0xffff), ntohs(target.sin_port));
}

std::unique_ptr<Stream> SimNetwork::stream(int fd) {
  return std::make_unique<SimStream>(wire_, files_, fd);
}

}  // namespace kafka::sim
