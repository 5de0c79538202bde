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
// Limits an OAUTHBEARER message. An unauthenticated client sends it, and parsed JSON takes many
// times the memory of its text.
inline constexpr size_t bearer_message_bytes_max = size_t{64} << 10U;

// Returns the mechanism's number in SCRAM credentials: 1 for SCRAM-SHA-256, 2 for SCRAM-SHA-512,
// and 0 for any other name.
int8_t scram_type_of(std::string_view mechanism);

Bytes salted_password(int8_t scram_type, std::string_view password, const Bytes& salt,
                      int32_t iterations);

class SaslClient {
 public:
  struct Login {
    std::string mechanism;
    std::string user;
    std::string password;
    bool is_token = false;  // Whether `user` is the id of a delegation token.
    std::function<Result<std::string>()> bearer_token;  // Called at each OAUTHBEARER login.
    std::map<std::string, std::string> extensions;      // Sent together with the bearer token.
  };

  SaslClient(Login login, std::string nonce);

  Result<std::string> first_token() const;
  // Returns the client's next token, or nullopt once the client is authenticated.
  Result<std::optional<std::string>> answer(std::string_view challenge);

 private:
  std::string first_bare() const;

  Login login_;
  std::string nonce_;
  std::string server_signature_;  // The expected signature, set when the client has sent its proof.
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
    const std::map<std::string, std::string>& passwords;  // The passwords for PLAIN, by user name.
    // These look up a credential, and return null or nullopt if it does not exist.
    std::function<const UserScramCredentialRecord*(int8_t type, const std::string& user)> scram;
    std::function<std::optional<DelegatedLogin>(int8_t type, const std::string& token_id)> token;
    const BearerRules* bearer = nullptr;
    int64_t wall_ms = 0;
  };

  SaslServer(std::string mechanism, std::string nonce);

  // Returns the response to a client's token. An error's message is sent to the client.
  Result<std::string> answer(std::string_view token, const Credentials& credentials);

  bool is_complete() const { return is_complete_; }
  const std::string& mechanism() const { return mechanism_; }
  // The user that the client claims to be. It is proven only when the exchange is complete.
  const std::string& user() const { return user_; }
  bool has_delegation_token() const { return has_delegation_token_; }
  // Returns when the client's token expires, or nullopt for a login with a password.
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
  std::string transcript_;  // SCRAM's first two messages, which the signatures cover.
  UserScramCredentialRecord credential_;
  std::string bearer_refusal_;  // The OAUTHBEARER error that was sent to the client.
  std::string hidden_cause_;
  std::optional<int64_t> expires_wall_ms_;
  bool has_delegation_token_ = false;
  bool is_complete_ = false;
};

}  // namespace kafka
