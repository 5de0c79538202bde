// One request by HTTP or HTTPS, with libcurl. It blocks, so it is not for the core thread.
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
  std::string authorization;  // the header's value, if any
  std::string body;           // to POST; empty: GET
  std::string content_type;
  std::shared_ptr<ssl_ctx_st> tls;  // for https: versions, cipher suites and the client's key
  TrustedCertificates trusted;
  std::string trust_setting;  // where the user names a trust store, for an error
  size_t response_bytes_max = size_t{1} << 20U;
  int64_t connect_timeout_ms = 0;
  int64_t read_timeout_ms = 0;  // for the whole answer
};

struct HttpAnswer {
  unsigned status = 0;
  std::string body;
};

// For an https URL, sets the call's TLS context and trust from these ssl.* settings.
Result<> configure_tls(HttpCall& call, const Settings& settings);

// The error is the end of a sentence: NETWORK_EXCEPTION if another try may succeed.
// The thread must block or ignore SIGPIPE.
Result<HttpAnswer> call_http(const HttpCall& call, const std::stop_token& stop);

}  // namespace kafka
