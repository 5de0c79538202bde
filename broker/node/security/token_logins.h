// TokenLogins: lets a delegation token log in through SCRAM. The user name is the token's id, and
// the password is its HMAC in base64. Salting takes milliseconds, so the result is cached.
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
  // Returns nullopt if the token does not exist, or if delegation.token.secret.key is not set.
  std::optional<SaslServer::DelegatedLogin> find(const MetadataImage& image,
                                                 const BrokerConfig& config, int8_t scram_type,
                                                 const std::string& token_id);

 private:
  std::map<std::pair<std::string, int8_t>, UserScramCredentialRecord> credentials_;
};

}  // namespace kafka
