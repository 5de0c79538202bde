#include "protocol/uuid.h"

#include <algorithm>
#include <array>

#include "protocol/base64.h"

namespace kafka {
namespace {

constexpr size_t text_size = 22;  // base64 for URLs, without its padding

}  // namespace

std::string Uuid::to_string() const {
  std::array<uint8_t, 16> bytes{};
  for (size_t i = 0; i < bytes.size(); ++i) {
    bytes[i] = static_cast<uint8_t>((i < 8 ? high : low) >> (56 - i % 8 * 8));
  }
  std::string text = to_base64(bytes).substr(0, text_size);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

std::optional<Uuid> Uuid::parse(std::string_view text) {
  if (text.ends_with("==")) {
    text.remove_suffix(2);
  }
  if (text.size() != text_size || text.find_first_of("+/") != text.npos) {
    return std::nullopt;
  }
  std::string padded = std::string(text) + "==";
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  return from_base64(padded).transform([](const std::string& bytes) {
    Uuid id;
    for (size_t i = 0; i < bytes.size(); ++i) {
      uint64_t& half = i < 8 ? id.high : id.low;
      half = half << 8 | static_cast<uint8_t>(bytes[i]);
    }
    return id;
  });
}

}  // namespace kafka
