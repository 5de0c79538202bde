#include "broker/core/security/sasl_mechanisms.h"

#include <fmt/format.h>
#include <openssl/evp.h>
#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "broker/base/text.h"
#include "broker/core/security/sha2.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

constexpr int32_t client_iterations_min = 4096;
constexpr int32_t client_iterations_max = 1'000'000;
constexpr size_t scram_token_bytes_max = 4096;
constexpr size_t quoted_name_bytes_max = 255;
constexpr std::string_view bearer_gives_up = "\1";

Sha2 scram_hash_of(std::string_view mechanism) {
  return scram_type_of(mechanism) == 2 ? Sha2::Sha512 : Sha2::Sha256;
}

std::unexpected<Error> sasl_failure(std::string message) {
  return fail(ErrorCode::SaslAuthenticationFailed, std::move(message));
}

std::string with_replaced(std::string text, const char* pattern, const char* replacement) {
  RE2::GlobalReplace(&text, RE2(pattern, RE2::Latin1), replacement);
  return text;
}

Bytes from_base64_or_empty(std::string_view text) {
  const std::string bytes = from_base64(text).value_or("");
  return {bytes.begin(), bytes.end()};
}

Bytes exclusive_or(Bytes left, const Bytes& right) {
  std::ranges::transform(left, right, left.begin(), std::bit_xor<>());
  return left;
}

}  // namespace

int8_t scram_type_of(std::string_view mechanism) {
  if (mechanism == "SCRAM-SHA-256") {
    return 1;
  }
  return mechanism == "SCRAM-SHA-512" ? 2 : 0;
}

Bytes salted_password(int8_t scram_type, std::string_view password, const Bytes& salt,
                      int32_t iterations) {
  const EVP_MD* hash = scram_type == 2 ? EVP_sha512() : EVP_sha256();
  Bytes salted(static_cast<size_t>(EVP_MD_get_size(hash)));
  const int result = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                                       salt.data(), static_cast<int>(salt.size()), iterations, hash,
                                       static_cast<int>(salted.size()), salted.data());
  CHECK(result == 1, "OpenSSL cannot salt a password");
  return salted;
}

// --- the client

SaslClient::SaslClient(Login login, std::string nonce)
    : login_(std::move(login)), nonce_(std::move(nonce)) {}

std::string SaslClient::first_bare() const {
  return fmt::format("n={},r={}{}",
                     with_replaced(with_replaced(login_.user, "=", "=3D"), ",", "=2C"), nonce_,
                     login_.is_token ? ",tokenauth=true" : "");
}

Result<std::string> SaslClient::first_token() const {
  if (login_.mechanism == bearer_mechanism) {
    std::string pairs = TRY(login_.bearer_token());
    for (const auto& [name, value] : login_.extensions) {
      pairs += fmt::format("\1{}={}", name, value);
    }
    return "n,,\1auth=Bearer " + pairs + "\1\1";
  }
  return login_.mechanism == plain_mechanism ? '\0' + login_.user + '\0' + login_.password
                                             : "n,," + first_bare();
}

Result<std::optional<std::string>> SaslClient::answer(std::string_view challenge) {
  if (login_.mechanism == plain_mechanism) {
    return std::nullopt;
  }
  if (login_.mechanism == bearer_mechanism) {
    if (!bearer_refusal_.empty()) {
      return sasl_failure(bearer_refusal_);
    }
    bearer_refusal_ = challenge;
    return challenge.empty() ? std::nullopt : std::optional(std::string(bearer_gives_up));
  }
  if (!server_signature_.empty()) {
    if (challenge.substr(0, challenge.find(',')) != "v=" + server_signature_) {
      return sasl_failure("The broker's SCRAM signature is invalid.");
    }
    return std::nullopt;
  }
  static const RE2 syntax("r=([^,]+),s=([^,]+),i=([0-9]+)(?:,.*)?", RE2::Latin1);
  std::string nonce;
  std::string salt;
  int32_t iterations = 0;
  if (!RE2::FullMatch(std::string(challenge), syntax, &nonce, &salt, &iterations) ||
      !nonce.starts_with(nonce_) || from_base64_or_empty(salt).empty() ||
      iterations < client_iterations_min || iterations > client_iterations_max) {
    return sasl_failure("The broker's SCRAM challenge is invalid.");
  }
  const Sha2 hash = scram_hash_of(login_.mechanism);
  const Bytes salted = salted_password(scram_type_of(login_.mechanism), login_.password,
                                       from_base64_or_empty(salt), iterations);
  const std::string last = "c=biws,r=" + nonce;
  const std::string transcript = fmt::format("{},{},{}", first_bare(), challenge, last);
  const Bytes key = hmac(hash, salted, "Client Key");
  server_signature_ = to_base64(hmac(hash, hmac(hash, salted, "Server Key"), transcript));
  return last + ",p=" + to_base64(exclusive_or(key, hmac(hash, sha2(hash, key), transcript)));
}

// --- the server

SaslServer::SaslServer(std::string mechanism, std::string nonce)
    : mechanism_(std::move(mechanism)), nonce_(std::move(nonce)) {}

Result<std::string> SaslServer::answer(std::string_view token, const Credentials& credentials) {
  if (mechanism_ == plain_mechanism) {
    return check_password(token, credentials);
  }
  if (mechanism_ == bearer_mechanism) {
    return check_bearer(token, credentials);
  }
  if (token.size() > scram_token_bytes_max) {
    return invalid_credentials();
  }
  return transcript_.empty() ? challenge(token, credentials) : check_proof(token);
}

Result<std::string> SaslServer::check_password(std::string_view token,
                                               const Credentials& credentials) {
  if (const auto parts = std::ranges::count(token, '\0') + 1; parts != 3) {
    return sasl_failure(fmt::format("Invalid SASL/PLAIN response: expected 3 tokens, got {}",
                                    std::min<ptrdiff_t>(parts, 4)));
  }
  const std::string_view acts_as = token.substr(0, token.find('\0'));
  const std::string_view password = token.substr(token.rfind('\0') + 1);
  user_ = token.substr(acts_as.size() + 1, token.size() - acts_as.size() - password.size() - 2);
  if (user_.empty() || password.empty()) {
    return sasl_failure(fmt::format("Authentication failed: {} not specified",
                                    user_.empty() ? "username" : "password"));
  }
  // Compare hashes, which have a fixed length, so that timing does not reveal the password's
  // length.
  const auto known = credentials.passwords.find(user_);
  const bool is_known = known != credentials.passwords.end();
  const bool matches =
      same_secret(sha2(Sha2::Sha256, kafka::bytes_of(password)),
                  sha2(Sha2::Sha256, kafka::bytes_of(is_known ? known->second : nonce_)));
  if (!is_known || !matches) {
    return sasl_failure("Authentication failed: Invalid username or password");
  }
  if (!acts_as.empty() && acts_as != user_) {
    return sasl_failure(
        "Authentication failed: Client requested an authorization id that is different from "
        "username");
  }
  is_complete_ = true;
  return "";
}

std::unexpected<Error> SaslServer::invalid_credentials() const {
  return sasl_failure(
      "Authentication failed during authentication due to invalid credentials with SASL "
      "mechanism " +
      mechanism_);
}

Result<std::string> SaslServer::challenge(std::string_view token, const Credentials& credentials) {
  static const RE2 syntax(
      "n,(?:a=([^,]+))?,((?:m=[^,]+,)?n=((?:[^=,]|=2C|=3D)+),r=([^,]+)((?:,[a-zA-Z]+=[^,]+)*))",
      RE2::Latin1);
  std::string acts_as;
  std::string bare;
  std::string name;
  std::string extensions;
  if (!RE2::FullMatch(std::string(token), syntax, &acts_as, &bare, &name, &client_nonce_,
                      &extensions)) {
    return invalid_credentials();
  }
  user_ = with_replaced(with_replaced(name, "=2C", ","), "=3D", "=");
  const std::string claimed = user_;
  TRY(find_credential((lower_case(extensions) + ",").contains(",tokenauth=true,"), credentials));
  if (!acts_as.empty() && acts_as != claimed) {
    return sasl_failure(
        "Authentication failed: Client requested an authorization id that is different from "
        "username");
  }
  nonce_ = client_nonce_ + nonce_;
  std::string first =
      fmt::format("r={},s={},i={}", nonce_, to_base64(credential_.salt), credential_.iterations);
  transcript_ = bare + "," + first;
  return first;
}

Result<> SaslServer::find_credential(bool is_token, const Credentials& credentials) {
  const int8_t type = scram_type_of(mechanism_);
  if (!is_token) {
    const UserScramCredentialRecord* known = credentials.scram(type, user_);
    if (known == nullptr) {
      return invalid_credentials();
    }
    credential_ = *known;
    return {};
  }
  std::optional<DelegatedLogin> token = credentials.token(type, user_);
  if (!token) {
    hidden_cause_ = "this node knows no delegation token with that id";
    return invalid_credentials();
  }
  credential_ = std::move(token->credential);
  user_ = std::move(token->owner);
  expires_wall_ms_ = token->expires_wall_ms;
  has_delegation_token_ = true;
  return {};
}

Result<std::string> SaslServer::check_proof(std::string_view token) {
  static const RE2 syntax("(c=[^,]+,r=([^,]+)(?:,[a-zA-Z]+=[^,]+)*),p=([^,]+)", RE2::Latin1);
  std::string last;
  std::string nonce;
  std::string proof;
  // librdkafka before 2.6.1 repeats its own nonce in front of the combined nonce. This broker
  // accepts that, but Apache Kafka 4 does not.
  if (!RE2::FullMatch(std::string(token), syntax, &last, &nonce, &proof) ||
      (nonce != nonce_ && nonce != client_nonce_ + nonce_)) {
    return invalid_credentials();
  }
  const Sha2 hash = scram_hash_of(mechanism_);
  const std::string transcript = transcript_ + "," + last;
  const Bytes signature = hmac(hash, credential_.stored_key, transcript);
  const Bytes masked_key = from_base64_or_empty(proof);
  if (masked_key.size() != signature.size() ||
      !same_secret(sha2(hash, exclusive_or(masked_key, signature)), credential_.stored_key)) {
    return invalid_credentials();
  }
  is_complete_ = true;
  return "v=" + to_base64(hmac(hash, credential_.server_key, transcript));
}

Result<std::string> SaslServer::check_bearer(std::string_view message,
                                             const Credentials& credentials) {
  // After a refusal, Apache Kafka accepts another token. This broker does not, because an
  // unauthenticated client could keep it busy checking tokens.
  if (!bearer_refusal_.empty()) {
    return message == bearer_gives_up ? sasl_failure(bearer_refusal_) : invalid_credentials();
  }
  static const RE2 syntax(
      R"(n,(?:a=((?:[^=,]|=2C|=3D)+))?,(\x01(?:[A-Za-z]+=[ -~\t\r\n]+\x01)*)\x01)", RE2::Latin1);
  static const RE2 auth(R"(\x01auth=(?i:bearer) +([-_~+/.a-zA-Z0-9]+=*)\x01)", RE2::Latin1);
  std::string acts_as;
  std::string pairs;
  std::string token;
  if (message.size() > bearer_message_bytes_max) {
    hidden_cause_ = fmt::format("the token has more than {} bytes", bearer_message_bytes_max);
    return invalid_credentials();
  }
  if (credentials.bearer == nullptr ||
      !RE2::FullMatch(std::string(message), syntax, &acts_as, &pairs) ||
      !RE2::PartialMatch(pairs, auth, &token)) {
    return invalid_credentials();
  }
  auto bearer = check_bearer_token(token, *credentials.bearer, credentials.wall_ms);
  if (!bearer) {
    hidden_cause_ = bearer.error().cause;
    bearer_refusal_ = bearer.error().lacks_scope
                          ? fmt::format(R"({{"status":"insufficient_scope", "scope":"[{}]"}})",
                                        join_with(", ", credentials.bearer->required_scope))
                          : R"({"status":"invalid_token"})";
    return bearer_refusal_;
  }
  user_ = std::move(bearer->user);
  if (!acts_as.empty() && acts_as != user_) {
    return sasl_failure(
        fmt::format("Authentication failed: Client requested an authorization id ({}) that is "
                    "different from the token's principal name ({})",
                    shortened(acts_as, quoted_name_bytes_max), user_));
  }
  expires_wall_ms_ = bearer->expires_wall_ms;
  is_complete_ = true;
  return "";
}

}  // namespace kafka
