// HttpEndpoint: serves one page of text at one path for GET and HEAD, on the core thread.
//
// Each connection carries one request of at most `request_bytes_max`, and lasts at most
// `client_ms_max`. With `clients_max` connections open, a new one replaces the oldest.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "broker/io/event_loop.h"
#include "broker/io/listen_socket.h"
#include "broker/io/timers.h"
#include "protocol/result.h"

namespace kafka {

class HttpEndpoint : public ReadyHandler {
 public:
  static constexpr size_t clients_max = 16;
  static constexpr uint32_t request_bytes_max = 8192;
  static constexpr int64_t client_ms_max = 10'000;

  using Send = std::function<void(std::shared_ptr<const std::string>)>;
  struct Page {
    std::string path;
    std::string content_type;
    std::function<void(Send)> make;  // Builds the text and passes it to Send, now or later.
  };

  HttpEndpoint(EventLoop& loop, Timers& timers, const int64_t& now_ms, Page page);
  ~HttpEndpoint() override;
  HttpEndpoint(const HttpEndpoint&) = delete;
  HttpEndpoint& operator=(const HttpEndpoint&) = delete;

  // Returns the port that was bound, which matters if port 0 was requested.
  Result<int32_t> listen(const ListenAddress& address);

  void on_readable() override;
  void on_writable() override {}

 private:
  class Client;

  EventLoop& loop_;
  Timers& timers_;
  const int64_t& now_ms_;
  Page page_;
  std::unique_ptr<Watch> listener_;
  TimerId retry_ = 0;
  // The key is an increasing id, so the oldest client is first.
  std::map<uint64_t, std::unique_ptr<Client>> clients_;
  uint64_t last_client_ = 0;
};

}  // namespace kafka
