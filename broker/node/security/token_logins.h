// TokenLogins: a delegation token as a user of SCRAM. Its name is the token's id, and its password
// the HMAC in base64. Salting a password takes milliseconds, so each is salted once.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/core/security/sasl_mechanisms.h"

namespace kafka {

class TokenLogins {
 public:
  // Nothing if the image has no such token, or this node no delegation.token.secret.key.
  std::optional<SaslServer::DelegatedLogin> find(const MetadataImage& image,
                                                 const BrokerConfig& config, int8_t scram_type,
                                                 const std::string& token_id);

 private:
  std::map<std::pair<std::string, int8_t>, UserScramCredentialRecord> credentials_;
};

}  // namespace kafka
