// KeyStore: certificates and a private key, from a file in PEM, PKCS12 or JKS.
//
// The content tells the format, not ssl.keystore.type: keytool writes PKCS12 into files named .jks.
// Pure: bytes in, OpenSSL's objects out.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

struct evp_pkey_st;
struct x509_st;

namespace kafka {

struct KeyStore {
  std::vector<std::shared_ptr<x509_st>> certificates;  // the one that belongs to the key is first
  std::shared_ptr<evp_pkey_st> key;                    // null: there is none, or it stayed locked
};

// `key_password` is empty for a trust store. The error is the end of a sentence.
Result<KeyStore> read_key_store(std::string_view bytes, const std::string& store_password,
                                const std::string& key_password);

// The text may have lost its line ends, as a value in a properties file has.
KeyStore read_pem(std::string_view text, std::string key_password);

// The subject in the form of RFC 2253, as Java writes it: "CN=alice,O=Shop\, Inc".
std::string subject_of(const x509_st& certificate);

// "DNS:localhost", "IP Address:127.0.0.1"
std::vector<std::string> alternative_names_of(const x509_st& certificate);

// Of OpenSSL's oldest error on this thread. It forgets all of them.
std::string openssl_reason();

}  // namespace kafka
