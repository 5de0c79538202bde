// The public keys of an identity provider (JWKS, RFC 7517), and the signatures that they check
// (RFC 7515). The cpp-jwt library does the checking.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace kafka {

struct JsonWebKey {
  std::string id;                       // "kid"; may be empty
  std::vector<std::string> algorithms;  // that it may check: RS256, ES256, ...
  std::string pem;
  // Of the key's certificate, in base64url: "x5t" and "x5t#S256". They may be empty.
  std::string sha1_thumbprint;
  std::string sha256_thumbprint;
};

// Keeps the keys for signatures that are RSA of 2048 bits or more, or on P-256, P-384 or P-521.
Result<std::vector<JsonWebKey>> parse_json_web_keys(std::string_view text);

// `signature` is in base64url. False also for an algorithm that is not the key's.
bool has_signed(const JsonWebKey& key, std::string_view algorithm, std::string_view text,
                std::string_view signature);

// Base64url without padding, in which tokens and keys are written.
std::string to_base64url(std::string_view bytes);
std::optional<std::string> from_base64url(std::string_view text);

}  // namespace kafka
