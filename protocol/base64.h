// Base64 with padding (RFC 4648).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace kafka {

std::string to_base64(std::span<const uint8_t> bytes);

// Returns the decoded bytes, or nullopt if the text is not base64.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace kafka
