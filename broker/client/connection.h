// ClientConnection: one TCP connection to a broker, plain or with TLS, that carries frames.
//
// Calls block on purpose: each wait has a deadline, and another thread can cancel it. An error
// names the address and the system's reason. After an error, the connection is unusable.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "broker/client/network_config.h"
#include "broker/config/listeners.h"
#include "protocol/result.h"
#include "protocol/wire.h"

struct addrinfo;

namespace kafka {

// A connection that is being set up calls this function after each first_look_ms of silence. The
// attempt is abandoned if it returns false.
using KeepWaiting = std::function<bool()>;

class ClientConnection {
 public:
  // Connects, trying every address that the host name resolves to. Every wait ends when
  // `cancel_descriptor` becomes readable; -1 disables that. Deadlines are in steady_clock_ms().
  [[nodiscard]] static Result<ClientConnection> open(const HostPort& address,
                                                     const NetworkConfig& config,
                                                     int64_t deadline_ms, int cancel_descriptor,
                                                     KeepWaiting keep_waiting = {});

  ClientConnection(ClientConnection&& other) noexcept;
  ClientConnection& operator=(ClientConnection&& other) noexcept;
  ClientConnection(const ClientConnection&) = delete;
  ClientConnection& operator=(const ClientConnection&) = delete;
  ~ClientConnection();

  [[nodiscard]] const HostPort& address() const { return address_; }
  // Ends the calls of `keep_waiting`.
  void finish_setup() { keep_waiting_ = nullptr; }

  // Sends a whole frame, which includes its size prefix.
  [[nodiscard]] Result<> send(std::span<const uint8_t> frame, int64_t deadline_ms);
  // Returns the next frame, without its size prefix.
  [[nodiscard]] Result<Bytes> receive(int64_t deadline_ms);

  // Waits for input, and returns whether a frame has begun to arrive. The wait also ends when
  // `wake_descriptor` becomes readable.
  [[nodiscard]] bool wait_for_input(int64_t deadline_ms, int wake_descriptor) const;
  [[nodiscard]] bool is_closed_by_peer() const;

 private:
  ClientConnection(HostPort address, int cancel_descriptor)
      : address_(std::move(address)), cancel_descriptor_(cancel_descriptor) {}
  // Returns 0 on success, or an errno value.
  [[nodiscard]] int connect(const addrinfo& target, const NetworkConfig& config,
                            int64_t deadline_ms);
  [[nodiscard]] Result<> complete_handshake(int64_t deadline_ms);
  [[nodiscard]] Result<> receive_all(std::span<uint8_t> bytes, int64_t deadline_ms);
  [[nodiscard]] Result<> pass_input_to_tls(int64_t deadline_ms);
  [[nodiscard]] Result<> write_socket(std::span<const uint8_t> bytes, int64_t deadline_ms);
  [[nodiscard]] Result<size_t> read_socket(std::span<uint8_t> bytes, int64_t deadline_ms);
  [[nodiscard]] bool wait_for(short events, int64_t deadline_ms, int wake_descriptor = -1) const;
  [[nodiscard]] std::unexpected<Error> broken(std::string_view what) const;

  HostPort address_;
  int cancel_descriptor_ = -1;
  KeepWaiting keep_waiting_;
  int fd_ = -1;
  std::optional<TlsSession> tls_;
};

}  // namespace kafka
