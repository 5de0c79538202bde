// The SASL mechanisms PLAIN (RFC 4616), SCRAM (RFC 5802) and OAUTHBEARER (RFC 7628), each from both
// sides.
//
//   PLAIN   client  authzid NUL user NUL password
//   SCRAM   client  n,,n=USER,r=NONCE
//           server  r=NONCE+MORE,s=SALT,i=ITERATIONS
//           client  c=biws,r=NONCE+MORE,p=PROOF        the password never leaves the client
//           server  v=SIGNATURE                        which proves that it knows the user's keys
//   BEARER  client  n,,^Aauth=Bearer TOKEN^A^A
//           server  nothing, or {"status":"invalid_token"}, to which the client says ^A and fails
//
// Pure: tokens in, tokens out. Nonces are arguments, and must be unpredictable.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "broker/core/security/bearer_token.h"
#include "protocol/cluster/security_records.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr std::string_view plain_mechanism = "PLAIN";
inline constexpr std::string_view bearer_mechanism = "OAUTHBEARER";
// A stranger sends it, and parsed JSON is many times larger than its text.
inline constexpr size_t bearer_message_bytes_max = size_t{64} << 10U;

// As SCRAM credentials number it: 1 for SCRAM-SHA-256, 2 for SCRAM-SHA-512; 0 for any other name.
int8_t scram_type_of(std::string_view mechanism);

Bytes salted_password(int8_t scram_type, std::string_view password, const Bytes& salt,
                      int32_t iterations);

class SaslClient {
 public:
  struct Login {
    std::string mechanism;
    std::string user;
    std::string password;
    bool is_token = false;                              // the user is a delegation token's id
    std::function<Result<std::string>()> bearer_token;  // asked at each login
    std::map<std::string, std::string> extensions;      // sent along with it
  };

  SaslClient(Login login, std::string nonce);

  Result<std::string> first_token() const;
  // The next token; nullopt: the client is authenticated.
  Result<std::optional<std::string>> answer(std::string_view challenge);

 private:
  std::string first_bare() const;

  Login login_;
  std::string nonce_;
  std::string server_signature_;  // once the proof is made
  std::string bearer_refusal_;
};

class SaslServer {
 public:
  struct DelegatedLogin {
    UserScramCredentialRecord credential;
    std::string owner;
    int64_t expires_wall_ms = 0;
  };

  struct Credentials {
    const std::map<std::string, std::string>& passwords;  // PLAIN's, by user
    // Null: there is none.
    std::function<const UserScramCredentialRecord*(int8_t type, const std::string& user)> scram;
    std::function<std::optional<DelegatedLogin>(int8_t type, const std::string& token_id)> token;
    const BearerRules* bearer = nullptr;
    int64_t wall_ms = 0;
  };

  SaslServer(std::string mechanism, std::string nonce);

  // The answer to a token. The error's message is what the client is told.
  Result<std::string> answer(std::string_view token, const Credentials& credentials);

  bool is_complete() const { return is_complete_; }
  const std::string& mechanism() const { return mechanism_; }
  // Who the client claims to be; it is proven only when the exchange is complete.
  const std::string& user() const { return user_; }
  bool has_delegation_token() const { return has_delegation_token_; }
  // When the client's token expires; a password does not.
  std::optional<int64_t> expires_wall_ms() const { return expires_wall_ms_; }
  // Why a token was refused, which the client is not told.
  const std::string& hidden_cause() const { return hidden_cause_; }

 private:
  Result<std::string> check_password(std::string_view token, const Credentials& credentials);
  Result<std::string> challenge(std::string_view token, const Credentials& credentials);
  Result<std::string> check_proof(std::string_view token);
  Result<> find_credential(bool is_token, const Credentials& credentials);
  Result<std::string> check_bearer(std::string_view message, const Credentials& credentials);
  std::unexpected<Error> invalid_credentials() const;

  std::string mechanism_;
  std::string nonce_;
  std::string user_;
  std::string client_nonce_;
  std::string transcript_;  // SCRAM's first two messages
  UserScramCredentialRecord credential_;
  std::string bearer_refusal_;  // what the client was told
  std::string hidden_cause_;
  std::optional<int64_t> expires_wall_ms_;
  bool has_delegation_token_ = false;
  bool is_complete_ = false;
};

}  // namespace kafka
