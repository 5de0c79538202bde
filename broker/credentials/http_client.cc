#include "broker/credentials/http_client.h"

#include <curl/curl.h>
#include <fmt/format.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <map>
#include <system_error>
#include <utility>

#include "broker/base/optional_library.h"
#include "broker/base/text.h"
#include "broker/config/config_def.h"

namespace kafka {
namespace {
namespace http_client {

using Clock = std::chrono::steady_clock;

struct Curl {
  OptionalLibrary library{"libcurl.so.4", "libcurl4"};
  decltype(&curl_easy_init) init = library.find<decltype(curl_easy_init)>("curl_easy_init");
  decltype(&curl_easy_setopt) setopt = library.find<decltype(curl_easy_setopt)>("curl_easy_setopt");
  decltype(&curl_easy_perform) perform =
      library.find<decltype(curl_easy_perform)>("curl_easy_perform");
  decltype(&curl_easy_getinfo) getinfo =
      library.find<decltype(curl_easy_getinfo)>("curl_easy_getinfo");
  decltype(&curl_easy_cleanup) cleanup =
      library.find<decltype(curl_easy_cleanup)>("curl_easy_cleanup");
};

class Transfer {
 public:
  Transfer(const Curl& curl, const HttpCall& call, std::stop_token stop)
      : curl_(curl), call_(call), stop_(std::move(stop)), handle_(curl.init(), curl.cleanup) {}

  Result<HttpResponse> run() {
    // libcurl leaves out a header that has no value.
    auto lines = std::to_array<std::string>({"Accept: application/json", "Cache-Control: no-cache",
                                             "Expect:", "Authorization: " + call_.authorization,
                                             "Content-Type: " + call_.content_type});
    std::array<curl_slist, lines.size()> headers{};
    for (size_t i = 0; i < lines.size(); ++i) {
      headers[i] = {lines[i].data(), i + 1 < lines.size() ? &headers[i + 1] : nullptr};
    }
    set(CURLOPT_HTTPHEADER, headers.data());
    set_request();
    set_callbacks();
    if (call_.tls) {
      set_stores();
      set_algorithms();
    }
    if (!has_all_options_) {
      return invalid_config("it needs libcurl 7.85 or later, built with OpenSSL");
    }
    if (const CURLcode code = curl_.perform(handle_.get()); code != CURLE_OK) {
      return failure(code);
    }
    long status = 0;
    curl_.getinfo(handle_.get(), CURLINFO_RESPONSE_CODE, &status);
    return HttpResponse{static_cast<unsigned>(status), std::move(body_)};
  }

 private:
  void set(CURLoption option, auto value) {
    has_all_options_ = has_all_options_ && curl_.setopt(handle_.get(), option, value) == CURLE_OK;
  }

  void set_request() {
    constexpr long redirects_max = 20;
    set(CURLOPT_URL, call_.url.c_str());
    // A URL without a scheme becomes https, which the next option refuses for a call without TLS.
    set(CURLOPT_DEFAULT_PROTOCOL, "https");
    set(CURLOPT_PROTOCOLS_STR, call_.tls ? "https" : "http");
    set(CURLOPT_FOLLOWLOCATION, 1L);
    set(CURLOPT_MAXREDIRS, redirects_max);
    set(CURLOPT_PROXY, "");
    set(CURLOPT_USERAGENT, "kraftlab");
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(call_.connect_timeout_ms));
    set(CURLOPT_ERRORBUFFER, error_.data());
    if (!call_.body.empty()) {
      set(CURLOPT_POSTFIELDS, call_.body.c_str());
    }
  }

  void set_callbacks() {
    for (const CURLoption data : {CURLOPT_WRITEDATA, CURLOPT_PREREQDATA, CURLOPT_XFERINFODATA}) {
      set(data, this);
    }
    set(
        CURLOPT_WRITEFUNCTION, +[](char* bytes, size_t, size_t size, void* self) {
          auto& transfer = *static_cast<Transfer*>(self);
          return transfer.body_.append(bytes, size).size() > transfer.call_.response_bytes_max
                     ? 0
                     : size;
        });
    set(
        CURLOPT_PREREQFUNCTION, +[](void* self, char*, char*, int, int) {
          auto& transfer = *static_cast<Transfer*>(self);
          transfer.deadline_ =
              Clock::now() + std::chrono::milliseconds(transfer.call_.read_timeout_ms);
          return CURL_PREREQFUNC_OK;
        });
    set(CURLOPT_NOPROGRESS, 0L);
    set(
        CURLOPT_XFERINFOFUNCTION, +[](void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
          const auto& transfer = *static_cast<Transfer*>(self);
          return transfer.stop_.stop_requested() || Clock::now() > transfer.deadline_ ? 1 : 0;
        });
  }

  // Passes the certificates and the key as PEM text, because libcurl may use another copy of
  // OpenSSL than this program.
  void set_stores() {
    const std::unique_ptr<BIO, decltype(&BIO_vfree)> pem(BIO_new(BIO_s_mem()), BIO_vfree);
    const auto set_written = [&](CURLoption option) {
      curl_blob blob{.flags = CURL_BLOB_COPY};
      blob.len = static_cast<size_t>(BIO_get_mem_data(pem.get(), &blob.data));
      set(option, &blob);
      BIO_reset(pem.get());
    };
    if (call_.trusted) {
      for (const Certificate& certificate : *call_.trusted) {
        PEM_write_bio_X509(pem.get(), certificate.get());
      }
      set_written(CURLOPT_CAINFO_BLOB);
      set(CURLOPT_CAPATH, nullptr);
    } else {
      // OpenSSL's own defaults follow these variables, but libcurl's do not.
      for (const auto& [option, name] : {std::pair(CURLOPT_CAINFO, "SSL_CERT_FILE"),
                                         std::pair(CURLOPT_CAPATH, "SSL_CERT_DIR")}) {
        if (const char* path = std::getenv(name); path != nullptr && *path != '\0') {
          set(option, path);
        }
      }
    }
    SSL_CTX* context = call_.tls.get();
    if (const X509* own = SSL_CTX_get0_certificate(context)) {
      STACK_OF(X509)* chain = nullptr;
      SSL_CTX_get0_chain_certs(context, static_cast<void*>(&chain));
      PEM_write_bio_X509(pem.get(), own);
      for (int i = 0; i < sk_X509_num(chain); ++i) {
        PEM_write_bio_X509(pem.get(), sk_X509_value(chain, i));
      }
      set_written(CURLOPT_SSLCERT_BLOB);
      PEM_write_bio_PrivateKey(pem.get(), SSL_CTX_get0_privatekey(context), nullptr, nullptr, 0,
                               nullptr, nullptr);
      set_written(CURLOPT_SSLKEY_BLOB);
    }
  }

  void set_algorithms() {
    SSL_CTX* context = call_.tls.get();
    const long oldest = SSL_CTX_get_min_proto_version(context) == TLS1_3_VERSION
                            ? CURL_SSLVERSION_TLSv1_3
                            : CURL_SSLVERSION_TLSv1_2;
    const long newest = SSL_CTX_get_max_proto_version(context) == TLS1_2_VERSION
                            ? CURL_SSLVERSION_MAX_TLSv1_2
                            : CURL_SSLVERSION_MAX_DEFAULT;
    set(CURLOPT_SSLVERSION, oldest + newest);
    std::map<CURLoption, std::string> lists;
    const auto* suites = SSL_CTX_get_ciphers(context);
    for (int i = 0; i < sk_SSL_CIPHER_num(suites); ++i) {
      const std::string name = SSL_CIPHER_get_name(sk_SSL_CIPHER_value(suites, i));
      auto& list =
          lists[name.starts_with("TLS_") ? CURLOPT_TLS13_CIPHERS : CURLOPT_SSL_CIPHER_LIST];
      list += (list.empty() ? "" : ":") + name;
    }
    for (const auto& [option, list] : lists) {
      set(option, list.c_str());
    }
  }

  std::unexpected<Error> failure(CURLcode code) const {
    switch (code) {
      case CURLE_URL_MALFORMAT:
      case CURLE_UNSUPPORTED_PROTOCOL:
        return invalid_config(fmt::format(
            "use a URL such as https://HOST:PORT/PATH, whose redirects keep the scheme ({})",
            error_.data()));
      case CURLE_PEER_FAILED_VERIFICATION:
      case CURLE_SSL_CACERT_BADFILE:
        return invalid_config(
            fmt::format("its certificate is refused ({}). Name a trust store in {}, or with "
                        "-Djavax.net.ssl.trustStore",
                        error_.data(), call_.trust_setting));
      case CURLE_COULDNT_CONNECT: {
        long number = 0;  // The errno, which libcurl's own message leaves out.
        curl_.getinfo(handle_.get(), CURLINFO_OS_ERRNO, &number);
        return fail(ErrorCode::NetworkException,
                    number == 0 ? error_.data()
                                : "cannot connect: " +
                                      std::generic_category().message(static_cast<int>(number)));
      }
      case CURLE_WRITE_ERROR:
        return fail(ErrorCode::NetworkException,
                    fmt::format("its response has more than {} bytes", call_.response_bytes_max));
      case CURLE_ABORTED_BY_CALLBACK:
        return fail(ErrorCode::NetworkException,
                    fmt::format("no response within {} ms", call_.read_timeout_ms));
      default:
        return fail(ErrorCode::NetworkException, error_.data());
    }
  }

  const Curl& curl_;
  const HttpCall& call_;
  std::stop_token stop_;
  bool has_all_options_ = true;
  // The deadline for the response, set when the connection is established.
  Clock::time_point deadline_ = Clock::time_point::max();
  std::string body_;
  std::array<char, CURL_ERROR_SIZE> error_{};
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_;
};

}  // namespace http_client
}  // namespace

Result<> configure_tls(HttpCall& call, const Settings& settings) {
  if (lower_case(call.url).starts_with("https:")) {
    call.tls = TRY(make_tls_context(settings, TlsSide::Client));
    call.trusted = TRY(read_trust(settings, TlsSide::Client));
  }
  return {};
}

Result<HttpResponse> call_http(const HttpCall& call, const std::stop_token& stop) {
  static const http_client::Curl curl;
  if (!curl.library.is_loaded()) {
    return invalid_config(curl.library.error());
  }
  return http_client::Transfer(curl, call, stop).run();
}

}  // namespace kafka
