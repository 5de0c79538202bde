// Describes X.509 certificates in the format that Java uses.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

struct x509_st;

namespace kafka {

using Certificate = std::shared_ptr<x509_st>;

// The subject in the form of RFC 2253, as Java writes it: "CN=alice,O=Shop\, Inc". It may be empty.
std::string subject_of(const x509_st& certificate);

// Returns the subject alternative names, such as "DNS:localhost" and "IP Address:127.0.0.1".
std::vector<std::string> alternative_names_of(const x509_st& certificate);

// Returns why a stricter peer may refuse the certificate, such as "is signed with SHA1".
std::optional<std::string> weakness_of(x509_st& certificate);

// Returns the reason for OpenSSL's oldest error on this thread, and clears the error queue.
std::string openssl_reason();

}  // namespace kafka
