// How a listener's connections, and this node's own connections to others, are secured.
// node/security/security_settings.h makes these from the configuration.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/security/principal_mapping.h"
#include "broker/core/security/sasl_mechanisms.h"

struct ssl_ctx_st;

namespace kafka {

struct ListenerSecurity {
  std::shared_ptr<ssl_ctx_st> tls;  // Null if the listener has no TLS.
  PrincipalMapping principals;
  std::vector<std::string> sasl_mechanisms;      // Empty if the listener has no SASL.
  std::map<std::string, std::string> passwords;  // The passwords for PLAIN, by user name.
  // The session lifetime of each mechanism. A value below 1 means unlimited.
  std::map<std::string, int64_t> session_lifetime_ms;
  std::optional<BearerRules> bearer;  // Set if OAUTHBEARER is enabled.
  int32_t sasl_frame_bytes_max = 0;
  int64_t failure_delay_ms = 0;

  bool uses_sasl() const { return !sasl_mechanisms.empty(); }
};

struct PeerSecurity {
  std::shared_ptr<ssl_ctx_st> tls;  // Null if the connections use no TLS.
  bool checks_host = true;
  std::optional<SaslClient::Login> login;
};

// Returns a nonce from the system's entropy, because a node's Random is predictable.
std::string new_sasl_nonce();

}  // namespace kafka
