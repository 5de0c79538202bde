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
  std::shared_ptr<ssl_ctx_st> tls;  // null: none
  PrincipalMapping principals;
  std::vector<std::string> sasl_mechanisms;            // none: no SASL
  std::map<std::string, std::string> passwords;        // PLAIN's, by user
  std::map<std::string, int64_t> session_lifetime_ms;  // by mechanism; below 1: unlimited
  std::optional<BearerRules> bearer;                   // with OAUTHBEARER
  int32_t sasl_frame_bytes_max = 0;
  int64_t failure_delay_ms = 0;

  bool uses_sasl() const { return !sasl_mechanisms.empty(); }
};

struct PeerSecurity {
  std::shared_ptr<ssl_ctx_st> tls;  // null: none
  bool checks_host = true;
  std::optional<SaslClient::Login> login;
};

// From the system's entropy: a node's Random can be predicted.
std::string new_sasl_nonce();

}  // namespace kafka
