// Delegation tokens as records (KIP-48, KIP-900). An authenticated client gets a token.
// Until the token expires, other clients can authenticate with it under the same name.
//
//   token id (random)   hmac = HMAC-SHA-512(delegation.token.secret.key, token id)
//   issued -------- must be renewed before "expiry" -------- void at "max", renewed or not
//
// The log holds no secret: every node computes the hmac from the id and the shared key.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/base/env.h"
#include "broker/base/time_ms.h"
#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "protocol/api/38_create_delegation_token.h"
#include "protocol/api/39_renew_delegation_token.h"
#include "protocol/api/40_expire_delegation_token.h"
#include "protocol/api/41_describe_delegation_token.h"
#include "protocol/cluster_records.h"

namespace kafka {

class DelegationTokens {
 public:
  template <class Response>
  struct Outcome {
    std::vector<MetadataRecord> records;
    Response reply;
  };

  struct Settings {
    std::optional<std::string> secret_key;  // delegation.token.secret.key; none: no tokens
    int64_t max_lifetime_ms = 0;            // delegation.token.max.lifetime.ms
    int64_t renew_lifetime_ms = 0;          // delegation.token.expiry.time.ms
  };
  DelegationTokens(const MetadataImage& image, Settings settings)
      : image_(image), settings_(std::move(settings)) {}
  DelegationTokens(const MetadataImage& image, const BrokerConfig& config);

  bool enabled() const { return settings_.secret_key && !settings_.secret_key->empty(); }
  Bytes hmac_of(const std::string& token_id) const;  // only if enabled

  // An answer with nothing but the token's owner and its requester.
  static CreateDelegationTokenResponse parties_of(const CreateDelegationTokenRequest& request,
                                                  const std::string& principal);
  static Result<> check_renewers(const CreateDelegationTokenRequest& request);
  // Its owner, its requester or a renewer.
  static bool is_party(const DelegationTokenRecord& token, const std::string& principal);

  // `principal` is the requester: "User:alice".
  Outcome<CreateDelegationTokenResponse> create(const CreateDelegationTokenRequest& request,
                                                const std::string& principal, TimeMs now_ms,
                                                Random& random) const;
  Outcome<RenewDelegationTokenResponse> renew(const RenewDelegationTokenRequest& request,
                                              const std::string& principal, TimeMs now_ms) const;
  Outcome<ExpireDelegationTokenResponse> expire(const ExpireDelegationTokenRequest& request,
                                                const std::string& principal, TimeMs now_ms) const;
  DescribeDelegationTokenResponse describe(const DescribeDelegationTokenRequest& request, const std::function<bool(const DelegationTokenRecord&)>& may_see) const;

  // Removes expired tokens, at most tokens_per_sweep at a time.
  static constexpr size_t tokens_per_sweep = 1000;
  std::vector<MetadataRecord> sweep(TimeMs now_ms) const;

 private:
  Result<const DelegationTokenRecord*> find(const Bytes& hmac) const;
  Result<> check_enabled() const;

  const MetadataImage& image_;
  Settings settings_;
};

}  // namespace kafka
