// Sends one HTTP or HTTPS request with libcurl. The call blocks, so the core thread must not make
// it.
//
// As in Java, it follows redirects that keep the scheme, and ignores proxy variables. Only the URL's
// own host and port get the Authorization header.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>

#include "broker/credentials/tls_context.h"
#include "protocol/result.h"

namespace kafka {

struct HttpCall {
  std::string url;
  std::string authorization;  // The Authorization header's value, or empty for none.
  std::string body;           // The body of a POST. With an empty body, the request is a GET.
  std::string content_type;
  // For https: the TLS versions, the cipher suites and the client's key.
  std::shared_ptr<ssl_ctx_st> tls;
  TrustedCertificates trusted;
  std::string trust_setting;  // The name of the trust store's setting, for error messages.
  size_t response_bytes_max = size_t{1} << 20U;
  int64_t connect_timeout_ms = 0;
  int64_t read_timeout_ms = 0;  // The time limit for the whole response.
};

struct HttpResponse {
  unsigned status = 0;
  std::string body;
};

// For an https URL, sets the call's TLS context and trust from these ssl.* settings.
Result<> configure_tls(HttpCall& call, const Settings& settings);

// Sends the request. An error's message is a clause, and its code is NETWORK_EXCEPTION if a retry
// may succeed. The calling thread must block or ignore SIGPIPE.
Result<HttpResponse> call_http(const HttpCall& call, const std::stop_token& stop);

}  // namespace kafka
