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
  std::string id;                       // The member "kid", which may be empty.
  std::vector<std::string> algorithms;  // The algorithms that this key may verify, such as RS256.
  std::string pem;
  // The hashes "x5t" and "x5t#S256" of the key's certificate, in base64url. They may be empty.
  std::string sha1_thumbprint;
  std::string sha256_thumbprint;
};

// Parses a key set. It keeps only signing keys that are RSA with at least 2048 bits, or that use
// the curve P-256, P-384 or P-521.
Result<std::vector<JsonWebKey>> parse_json_web_keys(std::string_view text);

// Verifies the base64url `signature` of `text`. Also returns false if the key does not allow
// `algorithm`.
bool has_signed(const JsonWebKey& key, std::string_view algorithm, std::string_view text,
                std::string_view signature);

// These convert to and from base64url without padding, the encoding of tokens and keys.
std::string to_base64url(std::string_view bytes);
std::optional<std::string> from_base64url(std::string_view text);

}  // namespace kafka
