// Blocking sockets on loopback, and what a process costs. Errors end the program with a sentence:
// a bench that goes on after one measures nothing.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "protocol/record_batch.h"

struct ssl_ctx_st;
struct ssl_st;

namespace kafka::bench {

[[noreturn]] void die(const std::string& sentence);

int64_t monotonic_ns();

// TLS 1.3 with AES-256-GCM and X25519, so that every server does the same work. A server has a PEM
// file with its key and certificate; a client has none, and checks no certificate.
ssl_ctx_st& new_tls_context(const std::string& key_file = "");

// A descriptor that is closed with its owner.
class Socket {
 public:
  explicit Socket(int fd = -1) : fd_(fd) {}
  ~Socket();
  Socket(Socket&& other) noexcept 
      : fd_(std::exchange(other.fd_, -1)), tls_(std::move(other.tls_)) {}
  Socket& operator=(Socket&& other) noexcept {
    std::swap(fd_, other.fd_);
    std::swap(tls_, other.tls_);
    return *this;
  }
  bool open() const { return fd_ >= 0; }
  int fd() const { return fd_; }

  // -1 with nobody there; not an error, servers take time to start.
  static Socket connect_once(uint16_t port);
  static Socket connect_within(uint16_t port, int64_t timeout_ms);

  // False if the handshake fails.
  bool start_tls(ssl_ctx_st& context);
  bool has_tls() const { return tls_ != nullptr; }

  void send_all(BytesView bytes);
  bool try_send(BytesView bytes);
  // Under TLS, try_send() sends what this has gathered.
  bool encrypt(BytesView bytes);
  // How many bytes came; 0 when the peer is gone.
  size_t receive_some(std::span<uint8_t> to);
  // One answer without its length prefix; valid until the next call. Empty when the peer is gone.
  BytesView receive_frame(Bytes& buffer);

 private:
  bool receive_exactly(uint8_t* to, size_t size);
  int fd_ = -1;
  std::shared_ptr<ssl_st> tls_;
};

// What another process has used: CPU time of all its threads, and memory.
int64_t cpu_ns(int pid);
int64_t resident_kb(int pid);

}  // namespace kafka::bench
