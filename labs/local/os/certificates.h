// Makes a certificate authority (CA), and certificates that it signs, for brokers and clients on
// this machine.
//
// Keys are EC P-256, which takes a millisecond. Everything is PEM text, with keys in PKCS#8: the
// one form that OpenSSL, librdkafka and Apache Kafka's Java clients all read.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

struct KeyAndCertificate {
  std::string key;
  std::string certificate;
};

struct CertificateRequest {
  std::string common_name;  // the subject is CN=common_name, so the principal is User:CN=...
  // The subject's alternative names: DNS names and IP addresses.
  std::vector<std::string> hosts = {};
  std::chrono::days lifetime{3650};  // A negative lifetime makes a certificate that has expired.
};

Result<KeyAndCertificate> make_certificate_authority(const std::string& common_name);

// The certificate serves both a server and a client, as a broker needs it.
Result<KeyAndCertificate> issue_certificate(const KeyAndCertificate& authority,
                                            const CertificateRequest& request);

// Writes three files. Only their owner may read the two that hold the key.
//   NAME.crt   the certificate: a PEM trust store, or librdkafka's ssl.certificate.location
//   NAME.key   the key: librdkafka's ssl.key.location
//   NAME.pem   both: a PEM key store
Result<> write_key_files(const std::filesystem::path& folder, const std::string& name,
                         const KeyAndCertificate& pair);

// Returns 24 letters and digits from OpenSSL's generator. They need no quotes in JAAS or in a
// shell.
Result<std::string> random_password();

}  // namespace kraftlab
