// What the rows of security need of TLS: certificates, and a client that shows one or none.
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <optional>
#include <string>

#include "tests/sim/dynamic_settings/socket.h"

namespace kafka::sim::dynamic {

// A new key with a self-signed certificate. All have the same subject, and name no host.
class TlsIdentity {
 public:
  TlsIdentity();
  ~TlsIdentity();  // removes its store
  TlsIdentity(const TlsIdentity&) = delete;
  TlsIdentity& operator=(const TlsIdentity&) = delete;

  std::string certificate_pem() const;
  std::string key_pem(const std::string& password = "") const;
  // The path of a new PKCS12 file. A node reads stores from this computer, not the simulated one.
  std::string write_store(const std::string& password);

  std::shared_ptr<EVP_PKEY> key;
  std::shared_ptr<X509> certificate;

 private:
  std::string store_;
};

struct TlsSession {
  std::string version;
  std::string cipher;
  std::string certificate_pem;  // the broker's
};

class TlsClient {
 public:
  TlsClient(Script& script, uint16_t port, const TlsIdentity* identity = nullptr);

  // Sends a request, after the handshake if that is still to do. nullopt: there is no response.
  std::optional<TlsSession> ask();

 private:
  void exchange();

  Script& script_;
  Socket socket_;
  std::shared_ptr<SSL> session_;
};

}  // namespace kafka::sim::dynamic
