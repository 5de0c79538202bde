// Relay: copies bytes in both directions between accepted TCP connections and their targets. An
// orderly end and a reset each reach the other side as what they are.
//
// Thread: one. POSIX (poll).
#pragma once

#include <netinet/in.h>

#include <array>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

namespace kraftlab {

class Relay {
 public:
  using Handler = std::function<void()>;
  using IsPaused = std::function<bool()>;

  Relay() = default;
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;
  ~Relay();

  // Calls the handler whenever the descriptor is readable. The caller still owns the descriptor.
  void watch(int fd, Handler on_readable);
  void forget(int fd) { handlers_.erase(fd); }

  // Takes over an accepted socket. While `is_paused` is true, the relay does not connect, read,
  // write or close for it.
  void add(int accepted, const sockaddr_in& target, IsPaused is_paused = nullptr);
  [[nodiscard]] size_t connection_count() const { return connections_.size(); }

  // Waits for events and handles them. A timeout of -1 waits without a limit.
  void run_once(int timeout_ms);

 private:
  // One socket, and the bytes that came from it. It is read again only when all of them are sent.
  struct Side {
    int fd = -1;
    std::string unsent;
    bool has_ended = false;
  };

  struct Connection {
    std::array<Side, 2> sides;  // the accepted socket, then the target's
    sockaddr_in target{};
    IsPaused is_paused;
    bool is_connected = false;
    bool is_broken = false;

    void connect();
    [[nodiscard]] short wanted_events(size_t side) const;
    void on_ready();
    [[nodiscard]] bool is_over() const;
    void close() const;
  };

  // Passes the bytes of one side on to the socket `to`. Returns false if a socket broke.
  static bool forward(Side& from, int to);

  std::map<int, std::shared_ptr<Handler>> handlers_;
  std::list<Connection> connections_;
};

}  // namespace kraftlab
