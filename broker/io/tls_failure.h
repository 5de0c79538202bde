// Why a TLS session failed, in one line that says what to change.
#pragma once

#include <string>

struct ssl_st;

namespace kafka {

// Explains OpenSSL's oldest error on this thread. `host` is the name that a client connected to,
// and is empty for a server. `first_byte` is the first byte that the peer sent, or -1.
std::string cause_of_tls_failure(const ssl_st& session, const std::string& host, int first_byte);

}  // namespace kafka
