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
  // The provider's keys of this moment. Without the function, tokens are unsigned.
  std::function<Result<std::vector<JsonWebKey>>()> keys;
  std::function<void()> on_unknown_key;  // the provider may have a new one
  std::string user_claim = "sub";
  std::string scope_claim = "scope";
  int64_t clock_skew_ms = 0;
  std::vector<std::string> required_scope;  // of unsigned tokens
  std::vector<std::string> audiences;       // a signed token must name one of them
  std::string issuer;                       // of signed tokens; empty: any
};

struct Bearer {
  std::string user;
  int64_t expires_wall_ms = 0;
};

struct BearerRefusal {
  std::string cause;  // for the log; it quotes nothing of the token
  bool lacks_scope = false;
};

std::expected<Bearer, BearerRefusal> check_bearer_token(std::string_view token,
                                                        const BearerRules& rules, int64_t wall_ms);

// What a token says of itself, unchecked. Nothing if it is no JSON Web Token with that claim.
std::optional<int64_t> expiry_of_bearer_token(std::string_view token);

// From the JAAS options unsecuredLoginStringClaim_NAME, ...NumberClaim_NAME, ...ListClaim_NAME and
// ...LifetimeSeconds.
Result<std::string> make_unsigned_token(const std::map<std::string, std::string>& options,
                                        int64_t wall_ms);

}  // namespace kafka
