// TlsSocket: TLS around a socket. To a connection it is a Watch and a Stream like any other.
//
//   connection  <->  TlsSocket  <->  OpenSSL  <->  the socket's own Watch and Stream
//
// It does the handshake by itself. Until that is done, the Stream says EAGAIN and the Watch is silent.
// A failed handshake shows as a failed receive() or send(), with its cause in failure().
//
// The steps of all of a node's handshakes wait in a StepQueue, and one runs in each event. So many
// new clients delay other work by only one signature at a time. It runs on the core thread.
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
  std::shared_ptr<ssl_ctx_st> context;  // Null if the connection has no TLS.
  std::shared_ptr<StepQueue> handshakes;
  // The peer's address. Handshakes from one address share a turn in the queue.
  std::string address;
  std::string host;  // The host that this client connects to. It is empty on the server's side.
  bool checks_host = true;
  // Called after the handshake with the subject of the peer's certificate, if any, and the TLS
  // version. Returning an error closes the connection.
  std::function<Result<>(const std::optional<std::string>& subject, std::string_view version)>
      on_established;
  // Called with the most memory that the handshake now uses. The callback may close the socket.
  std::function<void(size_t bytes)> reserve;
};

struct Transport {
  std::unique_ptr<Watch> watch;
  std::unique_ptr<Stream> stream;
};

// Takes over the descriptor. A client's handshake begins with its first send().
Transport open_transport(EventLoop& loop, int fd, ReadyHandler& handler, TlsRole tls);

}  // namespace kafka
