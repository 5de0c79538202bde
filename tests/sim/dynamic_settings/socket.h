// Socket: one connection of a test to a simulated broker. Unlike a SimClient, it never reconnects,
// it sends any version, and a request can stay unanswered while the test does something else.
#pragma once

#include <cstdint>
#include <optional>

#include "protocol/frame.h"
#include "tests/sim/script_fixture.h"

namespace kafka::sim::dynamic {

inline constexpr uint16_t client_port = 9092;
inline constexpr Machine socket_machine = 257;
inline constexpr const char* socket_client_id = "socket";
// Enough for a few round trips, and less than any wait that a test puts a request into.
inline constexpr int64_t soon_ms = 400;

template <class Request>
Bytes frame_of(const Request& request, int16_t version = Request::max_version) {
  Writer writer;
  const RequestHeader header{static_cast<int16_t>(Request::key), version, 1, socket_client_id};
  encode_request_frame(header, request, writer).value();
  return {writer.bytes().begin(), writer.bytes().end()};
}

class Socket {
 public:
  explicit Socket(Script& script, uint16_t port = client_port);  // to broker 1
  ~Socket() { script_.wire.close(fd_); }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  void send_bytes(BytesView bytes) { script_.wire.send(fd_, bytes); }
  Bytes take_bytes();  // what has arrived
  bool is_closed() { return script_.wire.has_ended(fd_); }
  // Whether the broker answers ApiVersions soon.
  bool is_served();

  template <class Request>
  void send(const Request& request, int16_t version = Request::max_version) {
    version_ = version;
    send_bytes(frame_of(request, version));
  }
  // nullopt: none came soon. Its records are valid until the next response.
  template <class Response>
  std::optional<Response> receive() {
    if (!await_frame()) {
      return std::nullopt;
    }
    const auto frame = decode_response_frame(frame_, Response::key, version_).value();
    return decode<Response>(frame.body, version_).value();
  }
  // Throws if no response comes soon.
  template <class Response, class Request>
  Response ask(const Request& request, int16_t version = Request::max_version) {
    send(request, version);
    return receive<Response>().value();
  }

 private:
  bool await_frame();

  Script& script_;
  int fd_;
  int16_t version_ = 0;  // of the last request
  Bytes input_;
  Bytes frame_;
};

}  // namespace kafka::sim::dynamic
