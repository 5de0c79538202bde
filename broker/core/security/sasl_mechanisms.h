// The SASL mechanisms PLAIN (RFC 4616) and SCRAM (RFC 5802), each from both sides.
//
//   PLAIN   client  authzid NUL user NUL password
//   SCRAM   client  n,,n=USER,r=NONCE
//           server  r=NONCE+MORE,s=SALT,i=ITERATIONS
//           client  c=biws,r=NONCE+MORE,p=PROOF        the password never leaves the client
//           server  v=SIGNATURE                        which proves that it knows the user's keys
//
// Pure: tokens in, tokens out. Nonces are arguments, and must be unpredictable.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/cluster/security_records.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr std::string_view plain_mechanism = "PLAIN";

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
    bool is_token = false;  // the user is a delegation token's id
  };

  SaslClient(Login login, std::string nonce);

  std::string first_token() const;
  // The next token; nullopt: the client is authenticated.
  Result<std::optional<std::string>> answer(std::string_view challenge);

 private:
  std::string first_bare() const;

  Login login_;
  std::string nonce_;
  std::string server_signature_;  // once the proof is made
};

class SaslServer {
 public:
  struct Credentials {
    const std::map<std::string, std::string>& passwords;  // PLAIN's, by user
    // Null: there is none.
    std::function<const UserScramCredentialRecord*(int8_t type, const std::string& user)> scram;
  };

  SaslServer(std::string mechanism, std::string nonce);

  // The answer to a token. The error's message is what the client is told.
  Result<std::string> answer(std::string_view token, const Credentials& credentials);

  bool is_complete() const { return is_complete_; }
  const std::string& mechanism() const { return mechanism_; }
  // Who the client claims to be; it is proven only when the exchange is complete.
  const std::string& user() const { return user_; }

 private:
  Result<std::string> check_password(std::string_view token, const Credentials& credentials);
  Result<std::string> challenge(std::string_view token, const Credentials& credentials);
  Result<std::string> check_proof(std::string_view token);
  std::unexpected<Error> invalid_credentials() const;

  std::string mechanism_;
  std::string nonce_;
  std::string user_;
  std::string client_nonce_;
  std::string transcript_;  // SCRAM's first two messages
  UserScramCredentialRecord credential_;
  bool is_complete_ = false;
};

}  // namespace kafka
