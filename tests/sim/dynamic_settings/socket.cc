#include "tests/sim/dynamic_settings/socket.h"

#include <array>

#include "protocol/api/18_api_versions.h"

namespace kafka::sim::dynamic {

Socket::Socket(Script& script, uint16_t port)
    : script_(script), fd_(script.wire.connect(socket_machine, nobody, 1, port)) {
  script_.run_for(10);
}

Bytes Socket::take_bytes() {
  Bytes bytes;
  std::array<uint8_t, 4096> piece;
  for (ssize_t count = 0; (count = script_.wire.receive(fd_, piece)) > 0;) {
    bytes.insert(bytes.end(), piece.begin(), piece.begin() + count);
  }
  return bytes;
}

bool Socket::is_served() {
  send(ApiVersionsRequest{}, 0);
  return await_frame();
}

bool Socket::await_frame() {
  constexpr ptrdiff_t length_bytes = 4;
  ptrdiff_t end = 0;
  const auto is_whole = [&] {
    const Bytes more = take_bytes();
    input_.insert(input_.end(), more.begin(), more.end());
    end = length_bytes + (std::ssize(input_) < length_bytes ? 0 : Reader(input_).int32());
    return std::ssize(input_) >= end;
  };
  if (!script_.run_until(is_whole, soon_ms)) {
    return false;
  }
  frame_.assign(input_.begin() + length_bytes, input_.begin() + end);
  input_.erase(input_.begin(), input_.begin() + end);
  return true;
}

}  // namespace kafka::sim::dynamic
