// KeyStore: private keys and trusted certificates, from a file in PEM, PKCS12, JKS or JCEKS.
//
// The format is detected from the content, not from ssl.keystore.type, because keytool writes
// PKCS12 into files named .jks. Pure: bytes in, OpenSSL's objects out. Each error and warning is a
// clause that the caller puts after the store's name.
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
    std::vector<Certificate> chain;  // The key's own certificate comes first.
  };

  std::vector<Identity> identities;  // Empty if no key password was given.
  // The certificates that Java trusts if this is a trust store. From a key's chain, it trusts only
  // the first certificate, except in a PEM file.
  std::vector<Certificate> trusted;
};

struct StorePasswords {
  // Without a store password, only unencrypted parts are read, and integrity is not checked.
  std::optional<std::string> store;
  // Without a key password, as for a trust store, no private key is read.
  std::optional<std::string> key;
};

Result<KeyStore> read_key_store(std::string_view bytes, const StorePasswords& passwords,
                                const Warn& warn);

// Reads PEM text. Its line ends may be missing, as in a value from a properties file.
Result<KeyStore> read_pem(std::string_view text, const StorePasswords& passwords, const Warn& warn);

}  // namespace kafka
