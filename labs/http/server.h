// HttpServer: the connections of the console and of the schema registry.
// Only server.cc includes Boost.Beast.
//
// One coroutine a connection reads a request, has it admitted and answered, and writes the answer.
// A request for a WebSocket gets a Feed instead, whose messages are sent as long as the browser
// listens. Limits: connections, sizes of header and body, and the time that each step may take.
//
// Thread: the one that runs `context`.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "labs/http/message.h"

namespace boost::asio {
class io_context;
}

namespace kraftlab::web {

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
  // Before the body is read. Throws a Refusal; an Answer is given in place of answer()'s.
  virtual std::optional<Answer> admit(Request& request, const Caller& caller) = 0;
  virtual asio::awaitable<Answer> answer(Request request) = 0;
  virtual Answer refused(const Refusal& refusal) const = 0;
  virtual std::unique_ptr<Feed> follow(const Request& request) = 0;
  virtual size_t body_max(const Request& request) const = 0;
};

// For work that blocks: no request waits for another's. The limit of connections limits the threads.
asio::awaitable<Answer> in_own_thread(const std::function<Answer()>& work);

class HttpServer {
 public:
  HttpServer(asio::io_context& context, Application& application, int connections_max);
  ~HttpServer();

  // Binds the port; 0 takes a free one. Throws boost::system::system_error.
  uint16_t listen(const std::string& address, uint16_t port);
  // Answers from now on.
  void serve();

 private:
  class Listener;
  std::unique_ptr<Listener> listener_;
};

}  // namespace kraftlab::web
