#include "broker/credentials/http_client.h"

#include <fmt/format.h>
#include <netdb.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <re2/re2.h>
#include <sys/socket.h>

#include <array>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cerrno>
#include <chrono>
#include <system_error>
#include <utility>

#include "broker/base/text.h"
#include "broker/config/config_def.h"
#include "broker/core/security/certificate.h"
#include "broker/core/security/tls_settings.h"

namespace kafka {
namespace {
namespace http_client {

namespace http = boost::beast::http;
using Clock = std::chrono::steady_clock;

struct Url {
  std::string scheme;
  std::string authority;
  std::string host;
  std::string port;
  std::string target;
};

Result<Url> parse_url(const std::string& text) {
  const RE2 syntax(R"((?i:(https?))://((\[[\w:.]+\]|[\w.-]+)(?::(\d+))?)([/?][!-"$-~]*)?(?:#.*)?)");
  Url url;
  if (!RE2::FullMatch(text, syntax, &url.scheme, &url.authority, &url.host, &url.port,
                      &url.target)) {
    return invalid_config("it is no URL such as https://HOST:PORT/PATH");
  }
  url.scheme = lower_case(url.scheme);
  std::erase_if(url.host, [](char c) { return c == '[' || c == ']'; });
  url.port = !url.port.empty() ? url.port : url.scheme == "https" ? "443" : "80";
  url.target.insert(0, url.target.starts_with('/') ? "" : "/");
  return url;
}

std::unexpected<Error> network_failure(std::string cause) {
  return fail(ErrorCode::NetworkException, std::move(cause));
}

class Connection {
 public:
  Connection(const HttpCall& call, std::stop_token stop) : call_(call), stop_(std::move(stop)) {}

  Result<> open(const Url& url) {
    const addrinfo wanted{.ai_socktype = SOCK_STREAM};
    addrinfo* found = nullptr;
    if (const int error = ::getaddrinfo(url.host.c_str(), url.port.c_str(), &wanted, &found)) {
      return network_failure(fmt::format("{}: {}", url.host, ::gai_strerror(error)));
    }
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, ::freeaddrinfo);
    Result<> connected = connect(*found);
    while (!connected && (found = found->ai_next) != nullptr) {
      connected = connect(*found);
    }
    limit_time(call_.read_timeout_ms);
    if (connected && url.scheme == "https") {
      bio_.reset(BIO_push(BIO_new_ssl(call_.tls.get(), 1), bio_.release()));
      BIO_get_ssl(bio_.get(), &session_);
      SSL_set_options(session_, SSL_OP_IGNORE_UNEXPECTED_EOF);
      set_tls_host(*session_, url.host, true);
    }
    return connected;
  }

  Result<> send(std::string_view bytes) {
    while (!bytes.empty()) {
      const int sent = BIO_write(bio_.get(), bytes.data(), static_cast<int>(bytes.size()));
      if (sent <= 0) {
        TRY(await_retry());
      }
      bytes.remove_prefix(static_cast<size_t>(std::max(sent, 0)));
    }
    return {};
  }

  Result<http::response<http::string_body>> receive() {
    http::response_parser<http::string_body> parser;
    parser.body_limit(http_answer_bytes_max);
    parser.header_limit(header_bytes_max);
    boost::beast::error_code error;
    std::string unparsed;
    while (!parser.is_done() && (!error || error == http::error::need_more)) {
      if (unparsed.empty() || error) {
        const std::string more = TRY(read_some());
        unparsed += more;
        if (more.empty() && !parser.got_some()) {
          return network_failure("it closed the connection without an answer");
        }
        if (more.empty()) {
          parser.put_eof(error);
          break;
        }
      }
      if (unparsed.size() > http_answer_bytes_max) {
        error = http::error::buffer_overflow;
        break;
      }
      unparsed.erase(0, parser.put(boost::asio::buffer(unparsed), error));
    }
    if (error) {
      return network_failure(fmt::format("its answer is not HTTP of at most {} bytes ({})",
                                         http_answer_bytes_max, error.message()));
    }
    return parser.release();
  }

 private:
  static constexpr uint32_t header_bytes_max = 64U << 10U;
  static constexpr int stop_check_ms = 50;

  void limit_time(int64_t timeout_ms) {
    timeout_ms_ = timeout_ms;
    deadline_ = Clock::now() + std::chrono::milliseconds(timeout_ms);
  }

  Result<> connect(const addrinfo& address) {
    limit_time(call_.connect_timeout_ms);
    fd_ = ::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int error = errno;
    if (fd_ >= 0) {
      bio_.reset(BIO_new_socket(fd_, BIO_CLOSE));
      error = ::connect(fd_, address.ai_addr, address.ai_addrlen) == 0 ? 0 : errno;
    }
    if (error == EINPROGRESS) {
      TRY(await(POLLOUT));
      socklen_t size = sizeof error;
      ::getsockopt(fd_, SOL_SOCKET, SO_ERROR, &error, &size);
    }
    return error == 0 ? Result<>() : network_failure(std::generic_category().message(error));
  }

  // Empty at the end.
  Result<std::string> read_some() {
    std::array<char, 16384> bytes{};
    for (;;) {
      const int size = BIO_read(bio_.get(), bytes.data(), bytes.size());
      if (size > 0 || (size == 0 && ERR_peek_error() == 0)) {
        return std::string(bytes.data(), static_cast<size_t>(size));
      }
      TRY(await_retry());
    }
  }

  Result<> await_retry() {
    if (BIO_should_retry(bio_.get())) {
      return await(BIO_should_read(bio_.get()) ? POLLIN : POLLOUT);
    }
    const std::string cause =
        ERR_peek_error() != 0 ? openssl_reason() : std::generic_category().message(errno);
    if (session_ == nullptr || SSL_get_verify_result(session_) == X509_V_OK) {
      return network_failure(cause);
    }
    return invalid_config(
        fmt::format("its certificate is refused ({}). Name a trust store in the JAAS option "
                    "ssl.truststore.location, or with -Djavax.net.ssl.trustStore",
                    X509_verify_cert_error_string(SSL_get_verify_result(session_))));
  }

  Result<> await(int16_t events) {
    pollfd watched{.fd = fd_, .events = events};
    while (!stop_.stop_requested() && Clock::now() < deadline_) {
      if (::poll(&watched, 1, stop_check_ms) > 0) {
        return {};
      }
    }
    return network_failure(fmt::format("no answer within {} ms", timeout_ms_));
  }

  const HttpCall& call_;
  std::stop_token stop_;
  std::unique_ptr<BIO, decltype(&BIO_free_all)> bio_{nullptr, BIO_free_all};
  int fd_ = -1;             // belongs to bio_
  SSL* session_ = nullptr;  // so does this
  int64_t timeout_ms_ = 0;
  Clock::time_point deadline_;
};

std::string request_text(const HttpCall& call, const Url& url) {
  const std::string form_headers =
      fmt::format("Content-Type: application/x-www-form-urlencoded\r\nContent-Length: {}\r\n",
                  call.form.size());
  return fmt::format(
      "{} {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: kraftlab\r\nAccept: application/json\r\n"
      "Cache-Control: no-cache\r\nConnection: close\r\n{}{}\r\n{}",
      call.form.empty() ? "GET" : "POST", url.target, url.authority, call.headers,
      call.form.empty() ? "" : form_headers, call.form);
}

}  // namespace http_client
}  // namespace

Result<HttpAnswer> call_http(const HttpCall& call, const std::stop_token& stop) {
  using namespace http_client;
  constexpr int redirections_max = 5;
  Url url = TRY(parse_url(call.url));
  for (int redirections = 0;; ++redirections) {
    http_client::Connection connection(call, stop);
    TRY(connection.open(url));
    TRY(connection.send(request_text(call, url)));
    auto response = TRY(connection.receive());
    const std::string origin = fmt::format("{}://{}", url.scheme, url.authority);
    const std::string location(response[http::field::location]);
    const auto next = parse_url(location.starts_with('/') ? origin + location : location);
    // As in Java, a redirection cannot change the scheme.
    if (response.result_int() / 100 != 3 || !call.form.empty() ||
        redirections == redirections_max || !next || next->scheme != url.scheme) {
      return HttpAnswer{response.result_int(), std::move(response.body())};
    }
    url = *next;
  }
}

}  // namespace kafka
