// HttpEndpoint: answers GET and HEAD of one path with one page of text, on the core thread.
//
// Each connection carries one request. Limits: `clients_max` connections, of which the oldest gives
// way; `request_bytes_max` for a request; `client_ms_max` from a connection's start to its end.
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
    std::function<void(Send)> make;  // it sends the text now or in a later event
  };

  HttpEndpoint(EventLoop& loop, Timers& timers, const int64_t& now_ms, Page page);
  ~HttpEndpoint() override;
  HttpEndpoint(const HttpEndpoint&) = delete;
  HttpEndpoint& operator=(const HttpEndpoint&) = delete;

  // Returns the real port.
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
  std::map<uint64_t, std::unique_ptr<Client>> clients_;  // the oldest is first
  uint64_t last_client_ = 0;
};

}  // namespace kafka
