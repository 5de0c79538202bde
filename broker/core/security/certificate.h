// What a certificate says, in the words that Java has for it.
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

// "DNS:localhost", "IP Address:127.0.0.1"
std::vector<std::string> alternative_names_of(const x509_st& certificate);

// Why a stricter peer may refuse it: "is signed with SHA1".
std::optional<std::string> weakness_of(x509_st& certificate);

// Of OpenSSL's oldest error on this thread. It forgets all of them.
std::string openssl_reason();

}  // namespace kafka
