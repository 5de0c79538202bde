#include "broker/node/security/token_logins.h"

#include "broker/core/controller/delegation_tokens.h"
#include "broker/core/controller/scram.h"
#include "broker/io/security.h"
#include "protocol/base64.h"

namespace kafka {

std::optional<SaslServer::DelegatedLogin> TokenLogins::find(const MetadataImage& image,
                                                            const BrokerConfig& config,
                                                            int8_t scram_type,
                                                            const std::string& token_id) {
  const DelegationTokens tokens(image, config);
  const auto token = image.tokens().find(token_id);
  if (!tokens.enabled() || token == image.tokens().end()) {
    return std::nullopt;
  }
  // Drop the credentials of removed tokens. A token has at most two, so this halves the cache or
  // more.
  if (credentials_.size() > 4 * image.tokens().size()) {
    std::erase_if(credentials_,
                  [&](const auto& one) { return !image.tokens().contains(one.first.first); });
  }
  const auto [credential, is_new] = credentials_.try_emplace({token_id, scram_type});
  if (is_new) {
    const std::string random = new_sasl_nonce();
    const Bytes salt(random.begin(), random.end());
    const Bytes salted = salted_password(scram_type, to_base64(tokens.hmac_of(token_id)), salt,
                                         scram_iterations_min);
    credential->second =
        scram_credential(token_id, ScramMechanism{scram_type}, salt, salted, scram_iterations_min);
  }
  const std::string& owner = token->second.owner;
  return SaslServer::DelegatedLogin{credential->second, owner.substr(owner.find(':') + 1),
                                    token->second.expiration_timestamp};
}

}  // namespace kafka
