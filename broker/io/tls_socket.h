// TlsSocket: TLS around a socket. To a connection it is a Watch and a Stream like any other.
//
//   connection  <->  TlsSocket  <->  OpenSSL  <->  the socket's own Watch and Stream
//
// It does the handshake by itself. Until that is done, the Stream says EAGAIN and the Watch is silent.
// A failed handshake shows as a failed receive() or send(), with its cause in failure().
//
// The steps of all handshakes of a node wait in a StepQueue, and one runs in each event. So a crowd of
// new clients delays the others by one signature at a time. Core thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "broker/io/event_loop.h"
#include "broker/io/step_queue.h"
#include "broker/io/stream.h"
#include "protocol/result.h"

struct ssl_ctx_st;

namespace kafka {

struct TlsRole {
  std::shared_ptr<ssl_ctx_st> context;  // null: no TLS
  std::shared_ptr<StepQueue> handshakes;
  std::string address;  // of the peer, whose handshakes share a turn
  std::string host;     // that a client has dialed; empty: this is the server
  bool checks_host = true;
  // Gets the subject of the peer's certificate, if it has one, and the version of TLS.
  // An error ends the connection.
  std::function<Result<>(const std::optional<std::string>& subject, std::string_view version)>
      on_established;
  // The handshake now keeps up to so many bytes for the peer. It may close the socket.
  std::function<void(size_t bytes)> reserve;
};

struct Transport {
  std::unique_ptr<Watch> watch;
  std::unique_ptr<Stream> stream;
};

// Takes over the descriptor. A client's handshake begins with its first send().
Transport open_transport(EventLoop& loop, int fd, ReadyHandler& handler, TlsRole tls);

}  // namespace kafka
