// The host of an ACL: "*", an IP address, or a range of addresses in CIDR notation (KIP-1276).
//
// Addresses are compared as numbers, so ::1 is the same as 0:0:0:0:0:0:0:1. An IPv4 range holds no
// IPv6 address, and an IPv6 range holds no IPv4 address.
#pragma once

#include <string_view>

namespace kafka {

// Whether the text is a range, such as 10.0.0.0/8 or 2001:db8::/32.
bool is_cidr_range(std::string_view text);

// Whether the pattern covers a client's address. A malformed range covers none.
bool host_matches(std::string_view pattern, std::string_view address);

}  // namespace kafka
