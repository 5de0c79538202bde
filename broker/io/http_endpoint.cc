#include "broker/io/http_endpoint.h"

#include <fmt/format.h>

#include <array>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <cerrno>
#include <cstring>
#include <string_view>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/io/network.h"

namespace kafka {

namespace http = boost::beast::http;

class HttpEndpoint::Client : public ReadyHandler {
 public:
  Client(HttpEndpoint& endpoint, uint64_t id, int fd)
      : endpoint_(endpoint),
        id_(id),
        watch_(endpoint.loop_.watch(fd, *this)),
        stream_(endpoint.loop_.network().stream(fd)),
        deadline_(endpoint.timers_.run_at(endpoint.now_ms_ + client_ms_max, endpoint.now_ms_,
                                          [this] { close(); })) {
    parser_.header_limit(request_bytes_max);
    watch_->await_readable();
  }
  ~Client() override { endpoint_.timers_.cancel(deadline_); }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  void on_readable() override {
    std::array<uint8_t, request_bytes_max> bytes{};
    const ssize_t size = stream_->receive(bytes);
    if (size == 0 || (size < 0 && !is_to_be_repeated())) {
      close();
      return;
    }
    received_.append(bytes.begin(), bytes.begin() + std::max<ssize_t>(size, 0));
    boost::beast::error_code error;
    received_.erase(0, parser_.put(boost::asio::buffer(received_), error));
    if (error == http::error::need_more) {
      watch_->await_readable();
    } else if (error) {
      refuse("400 Bad Request");
    } else {
      answer();
    }
  }

  void on_writable() override {
    while (!unsent_head_.empty() || !unsent_body_.empty()) {
      std::string_view& unsent = unsent_head_.empty() ? unsent_body_ : unsent_head_;
      const std::array parts = {iovec{const_cast<char*>(unsent.data()), unsent.size()}};
      const ssize_t size = stream_->send(parts, false);
      if (size < 0 && is_to_be_repeated()) {
        watch_->await_writable();
        return;
      }
      if (size < 0) {
        break;  // the client has left
      }
      unsent.remove_prefix(static_cast<size_t>(size));
    }
    close();
  }

 private:
  static bool is_to_be_repeated() { return errno == EAGAIN || errno == EINTR; }

  void answer() {
    const std::string_view target = parser_.get().target();
    const http::verb method = parser_.get().method();
    if (target.substr(0, target.find('?')) != endpoint_.page_.path) {
      refuse("404 Not Found");
    } else if (method != http::verb::get && method != http::verb::head) {
      refuse("405 Method Not Allowed");
    } else {
      endpoint_.page_.make([&endpoint = endpoint_, id = id_](auto text) {
        if (const auto client = endpoint.clients_.find(id); client != endpoint.clients_.end()) {
          client->second->send("200 OK", endpoint.page_.content_type, std::move(text));
        }
      });
    }
  }

  void refuse(std::string_view status) {
    send(status, "text/plain",
         std::make_shared<std::string>(fmt::format(
             "{}. This port answers only GET {}, over HTTP.\n", status, endpoint_.page_.path)));
  }

  void send(std::string_view status, std::string_view type,
            std::shared_ptr<const std::string> body) {
    body_ = std::move(body);
    head_ = fmt::format(
        "HTTP/1.1 {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nAllow: GET, HEAD\r\n"
        "X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n",
        status, type, body_->size());
    unsent_head_ = head_;
    if (parser_.get().method() != http::verb::head) {
      unsent_body_ = *body_;
    }
    on_writable();
  }

  // Deletes this object.
  void close() { endpoint_.clients_.erase(uint64_t{id_}); }

  HttpEndpoint& endpoint_;
  uint64_t id_;
  std::unique_ptr<Watch> watch_;
  std::unique_ptr<Stream> stream_;
  TimerId deadline_;
  std::string received_;  // The bytes that were received but not parsed yet.
  http::request_parser<http::empty_body> parser_;
  std::string head_;
  std::shared_ptr<const std::string> body_;
  std::string_view unsent_head_;
  std::string_view unsent_body_;
};

HttpEndpoint::HttpEndpoint(EventLoop& loop, Timers& timers, const int64_t& now_ms, Page page)
    : loop_(loop), timers_(timers), now_ms_(now_ms), page_(std::move(page)) {}

HttpEndpoint::~HttpEndpoint() {
  timers_.cancel(retry_);
}

Result<int32_t> HttpEndpoint::listen(const ListenAddress& address) {
  const ListenSocket socket = TRY(loop_.network().listen(address));
  listener_ = loop_.watch(socket.fd, *this);
  listener_->await_readable();
  return socket.port;
}

void HttpEndpoint::on_readable() {
  // The pause after accept() fails, usually for lack of descriptors.
  constexpr int64_t retry_ms = 1000;
  const int fd = loop_.network().accept(listener_->fd());
  if (fd < 0 && errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
    log_error(socket_logger, "Cannot accept a client for {}: {}. Trying again in {} ms", page_.path,
              std::strerror(errno), retry_ms);
    retry_ = timers_.run_at(now_ms_ + retry_ms, now_ms_, [this] { listener_->await_readable(); });
    return;
  }
  if (fd >= 0) {
    if (clients_.size() == clients_max) {
      clients_.erase(clients_.begin());
    }
    ++last_client_;
    clients_[last_client_] = std::make_unique<Client>(*this, last_client_, fd);
  }
  listener_->await_readable();
}

}  // namespace kafka
