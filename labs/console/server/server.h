// HttpServer: connections of browsers. Only server.cc includes Boost.Beast.
//
// One coroutine a connection reads a request, asks the gate, has it answered and writes the answer.
// A request for a WebSocket gets a Feed instead, whose messages are sent as long as the browser
// listens. Limits: connections, sizes of header and body, and the time that each step may take.
//
// Thread: the one that runs `context`.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <memory>
#include <string>

#include "labs/console/server/gate.h"
#include "labs/console/server/http.h"

namespace boost::asio {
class io_context;
}

namespace kraftlab::console {

namespace asio = boost::asio;

// Messages for one browser.
class Feed {
 public:
  virtual ~Feed() = default;
  virtual asio::awaitable<std::string> next() = 0;  // waits until there is one
};

class Application {
 public:
  virtual ~Application() = default;
  virtual asio::awaitable<Answer> answer(Request request) = 0;
  virtual std::unique_ptr<Feed> follow(const Request& request) = 0;
  virtual size_t body_max(const Request& request) const = 0;
};

class HttpServer {
 public:
  static constexpr int connections_max = 64;

  HttpServer(asio::io_context& context, Application& application);
  ~HttpServer();

  // Binds the port; 0 takes a free one. Throws boost::system::system_error.
  uint16_t listen(const std::string& address, uint16_t port);
  // Answers from now on.
  void serve(Gate::Plan plan);

 private:
  class Listener;
  std::unique_ptr<Listener> listener_;
};

}  // namespace kraftlab::console
