// JKS, Java's older format of key stores, which OpenSSL does not read. Big-endian:
//
//   file        := FEEDFEED, version 2, uint32 count, entry*, SHA-1(password, "Mighty Aphrodite", all before)
//   entry       := uint32 1, alias, int64 time, blob key, uint32 count, certificate*
//                | uint32 2, alias, int64 time, certificate
//   certificate := string "X.509", blob DER
//   key         := an EncryptedPrivateKeyInfo of salt (20 bytes), PKCS#8 xor stream, SHA-1(password, PKCS#8)
//
// Strings have 16-bit lengths, and blobs have 32-bit lengths. Passwords are hashed as UTF-16. Each
// 20-byte block of the key stream is SHA-1(password, previous block), starting from the salt.
//
// JCEKS begins with CECECECE, and encrypts keys with triple DES. Each half of an 8-byte salt gives
// 16 bytes of the cipher's key and vector: h = MD5(h, password in ASCII), repeated.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace kafka {

struct JksEntry {
  std::string alias;
  // The private key in PKCS#8. It is empty if the entry has none, or if it was not read.
  std::string key;
  std::vector<std::string> chain;  // The certificates, each in DER.
};

bool is_jks(std::string_view bytes);

// As in Java, an empty store password leaves the checksum unchecked. Without a key password, as for
// a trust store, no key is read.
Result<std::vector<JksEntry>> read_jks(std::string_view bytes, std::string_view store_password,
                                       std::string_view key_password);

}  // namespace kafka
