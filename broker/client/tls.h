// TLS for the tools' connections, with OpenSSL. A session only turns bytes into other bytes: the
// connection owns the socket and the time limits.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "broker/client/client_config.h"
#include "protocol/result.h"
#include "protocol/wire.h"

struct ssl_ctx_st;
struct ssl_st;

namespace kafka {

// The message of an authentication error begins with this if TLS failed, not SASL.
inline constexpr std::string_view tls_failure = "SSL handshake failed";

struct TlsContext {
  std::shared_ptr<ssl_ctx_st> context;
  bool checks_host = true;
};

// Reads the ssl.* properties and the files that they name.
[[nodiscard]] ToolResult<TlsContext> make_tls_context(const ClientConfig& config);

class TlsSession {
 public:
  TlsSession(const TlsContext& context, const std::string& host);

  // Continues the handshake. Returns false while it needs more input.
  [[nodiscard]] Result<bool> handshake();
  [[nodiscard]] Result<> write(std::span<const uint8_t> plain);
  // Returns the number of decrypted bytes, or 0 if the session needs more input.
  [[nodiscard]] Result<size_t> read(std::span<uint8_t> plain);

  void add_input(std::span<const uint8_t> encrypted);
  [[nodiscard]] bool has_input() const;
  [[nodiscard]] Bytes take_output();

 private:
  [[nodiscard]] Result<> needs_input(int result) const;

  std::unique_ptr<ssl_st, void (*)(ssl_st*)> session_;
};

}  // namespace kafka
