#include "broker/core/security/host_pattern.h"

#include <openssl/asn1.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "broker/core/security/acl.h"

namespace kafka {
namespace {

struct AddressPrefix {
  std::array<uint8_t, 16> bytes{};
  size_t address_bits = 0;  // 32 for IPv4, 128 for IPv6.
  size_t prefix_bits = 0;

  [[nodiscard]] bool bit(size_t index) const {
    return (bytes.at(index / 8) & (0x80U >> (index % 8))) != 0;
  }
};

std::optional<AddressPrefix> parse_ip_address(std::string_view text) {
  if (text.find_first_not_of("0123456789abcdefABCDEF.:") != std::string_view::npos) {
    return std::nullopt;
  }
  const std::unique_ptr<ASN1_OCTET_STRING, decltype(&ASN1_OCTET_STRING_free)> parsed(
      a2i_IPADDRESS(std::string(text).c_str()), ASN1_OCTET_STRING_free);
  if (parsed == nullptr) {
    return std::nullopt;
  }
  const auto size = static_cast<size_t>(ASN1_STRING_length(parsed.get()));
  AddressPrefix address{.bytes = {}, .address_bits = 8 * size, .prefix_bits = 8 * size};
  std::copy_n(ASN1_STRING_get0_data(parsed.get()), std::min(size, address.bytes.size()),
              address.bytes.begin());
  return address;
}

// Parses one host's address. It ignores the zone of fe80::1%eth0, and takes ::ffff:10.0.0.1 for
// the IPv4 address in it.
std::optional<AddressPrefix> parse_host_address(std::string_view text) {
  constexpr std::array<uint8_t, 12> mapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  const auto address = parse_ip_address(text.contains(':') ? text.substr(0, text.find('%')) : text);
  if (!address || !std::equal(mapped.begin(), mapped.end(), address->bytes.begin())) {
    return address;
  }
  const auto& bytes = address->bytes;
  return AddressPrefix{
      .bytes = {bytes[12], bytes[13], bytes[14], bytes[15]}, .address_bits = 32, .prefix_bits = 32};
}

std::optional<AddressPrefix> parse_cidr_range(std::string_view text) {
  const size_t slash = text.find('/');
  auto range = parse_ip_address(text.substr(0, slash));
  if (!range || slash == std::string_view::npos) {
    return std::nullopt;
  }
  const char* end = text.data() + text.size();
  const auto [at, error] = std::from_chars(text.data() + slash + 1, end, range->prefix_bits);
  if (error != std::errc() || at != end || range->prefix_bits > range->address_bits) {
    return std::nullopt;
  }
  return range;
}

}  // namespace

bool is_cidr_range(std::string_view text) {
  return parse_cidr_range(text).has_value();
}

bool host_matches(std::string_view pattern, std::string_view address) {
  if (pattern == acl_wildcard || pattern == address) {
    return true;
  }
  const auto range =
      pattern.contains('/') ? parse_cidr_range(pattern) : parse_host_address(pattern);
  const auto client = parse_host_address(address);
  if (!range || !client || range->address_bits != client->address_bits) {
    return false;
  }
  for (size_t i = 0; i < range->prefix_bits; ++i) {
    if (range->bit(i) != client->bit(i)) {
      return false;
    }
  }
  return true;
}

}  // namespace kafka
