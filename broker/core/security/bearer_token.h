// The tokens of OAUTHBEARER: JSON Web Tokens (RFC 7519), each part in base64url.
//
//   {"alg":"RS256","kid":"key-1"} . {"sub":"alice","iat":1700000000,"exp":1700003600} . SIGNATURE
//
// Apache Kafka has two sets of rules. By default it takes only unsigned tokens, which anybody can
// write. With an identity provider's keys, it takes only tokens that one of them has signed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/security/json_web_keys.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr size_t bearer_user_bytes_max = 4096;

struct BearerRules {
  // Returns the identity provider's current keys. If this is unset, tokens must be unsigned.
  std::function<Result<std::vector<JsonWebKey>>()> keys;
  // Called for a token with an unknown key, because the provider may have added a key.
  std::function<void()> on_unknown_key;
  std::string user_claim = "sub";
  std::string scope_claim = "scope";
  int64_t clock_skew_ms = 0;
  std::vector<std::string> required_scope;  // The scope items that an unsigned token must have.
  // A signed token must name one of these audiences. If there are none, any audience is accepted.
  std::vector<std::string> audiences;
  // The issuer that a signed token must name. If it is empty, any issuer is accepted.
  std::string issuer;
};

struct Bearer {
  std::string user;
  int64_t expires_wall_ms = 0;
};

struct BearerRefusal {
  std::string cause;  // The reason for the log. It quotes nothing from the token.
  bool lacks_scope = false;
};

std::expected<Bearer, BearerRefusal> check_bearer_token(std::string_view token,
                                                        const BearerRules& rules, int64_t wall_ms);

// Returns a token's claim "exp" in milliseconds, without verifying the token. Returns nullopt if
// the token is not a JSON Web Token with that claim.
std::optional<int64_t> expiry_of_bearer_token(std::string_view token);

// Builds a token from the JAAS options unsecuredLoginStringClaim_NAME, ...NumberClaim_NAME,
// ...ListClaim_NAME and ...LifetimeSeconds.
Result<std::string> make_unsigned_token(const std::map<std::string, std::string>& options,
                                        int64_t wall_ms);

}  // namespace kafka
