// KeyStore: private keys and trusted certificates, from a file in PEM, PKCS12, JKS or JCEKS.
//
// The content tells the format, not ssl.keystore.type: keytool writes PKCS12 into files named .jks.
// Pure: bytes in, OpenSSL's objects out. Each error and warning is the end of a sentence.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/warn.h"
#include "broker/core/security/certificate.h"
#include "protocol/result.h"

struct evp_pkey_st;

namespace kafka {

struct KeyStore {
  struct Identity {
    std::string alias;
    std::shared_ptr<evp_pkey_st> key;
    std::vector<Certificate> chain;  // the one that belongs to the key is first
  };

  std::vector<Identity> identities;  // none without a key password
  // Whom Java trusts if this is a trust store. Of a key's chain that is only the first certificate,
  // except in PEM.
  std::vector<Certificate> trusted;
};

struct StorePasswords {
  std::optional<std::string> store;  // none: what is not encrypted is read, and nothing is checked
  std::optional<std::string> key;    // none, as for a trust store: no key is read
};

Result<KeyStore> read_key_store(std::string_view bytes, const StorePasswords& passwords,
                                const Warn& warn);

// The text may have lost its line ends, as a value in a properties file has.
Result<KeyStore> read_pem(std::string_view text, const StorePasswords& passwords, const Warn& warn);

}  // namespace kafka
