// JKS, Java's older format of key stores, which OpenSSL does not read. Big-endian:
//
//   file        := FEEDFEED, version 2, uint32 count, entry*, SHA-1(password, "Mighty Aphrodite", all before)
//   entry       := uint32 1, alias, int64 time, blob key, uint32 count, certificate*
//                | uint32 2, alias, int64 time, certificate
//   certificate := string "X.509", blob DER
//   key         := an EncryptedPrivateKeyInfo of salt (20 bytes), PKCS#8 xor stream, SHA-1(password, PKCS#8)
//
// Strings have 16-bit lengths and blobs 32-bit. Passwords are hashed as UTF-16. Each 20 bytes of the
// stream are SHA-1(password, the 20 before), beginning with the salt.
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
  std::string key;                 // PKCS#8; empty: it has none, or it was not read
  std::vector<std::string> chain;  // DER
};

bool is_jks(std::string_view bytes);

// As in Java, an empty store password leaves the checksum unchecked. Without a key password, as for
// a trust store, no key is read.
Result<std::vector<JksEntry>> read_jks(std::string_view bytes, std::string_view store_password,
                                       std::string_view key_password);

}  // namespace kafka
