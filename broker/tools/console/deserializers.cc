#include "broker/tools/console/deserializers.h"

#include <fmt/format.h>

#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <utility>

#include "broker/client/common/text.h"
#include "protocol/result.h"

namespace kafka {

namespace {

using Text = ToolResult<std::string>;

std::unexpected<ToolError> undecodable(std::string message) {
  return tool_failure("org.apache.kafka.common.errors.SerializationException", std::move(message));
}

// Reads a big-endian number. The input must have exactly the size of `Bits`.
template <class Bits>
ToolResult<Bits> bits_in(std::string_view bytes, std::string_view name) {
  if (bytes.size() != sizeof(Bits)) {
    return undecodable(fmt::format("Size of data received by {} is not {}", name, sizeof(Bits)));
  }
  uint64_t value = 0;
  for (const char c : bytes) {
    value = value << 8 | static_cast<unsigned char>(c);
  }
  return static_cast<Bits>(value);
}

template <class Integer>
Text integer_text(std::string_view bytes, std::string_view name) {
  const Integer value = TRY(bits_in<Integer>(bytes, name));
  return std::to_string(value);
}

// Formats a float or a double like Java's Double.toString: 0.001, 1234567.0, 1.0E7.
template <class Real, class Bits>
Text real_text(std::string_view bytes, std::string_view name) {
  const Bits bits = TRY(bits_in<Bits>(bytes, name));
  const auto value = std::bit_cast<Real>(bits);
  if (!std::isfinite(value)) {
    return std::isnan(value) ? "NaN" : value < 0 ? "-Infinity" : "Infinity";
  }
  const bool is_plain = value == 0 || (std::abs(value) >= Real(1e-3) && std::abs(value) < 1e7);
  std::array<char, 64> buffer{};
  const auto format = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
  const auto parts =
      split({buffer.data(), std::to_chars(buffer.begin(), buffer.end(), value, format).ptr}, 'e');
  const std::string digits = parts.front() + (parts.front().contains('.') ? "" : ".0");
  return is_plain ? digits
                  : fmt::format("{}E{}", digits, parse_number(parts.back(), -999, 999).value_or(0));
}

Text boolean_text(std::string_view bytes, std::string_view name) {
  const int8_t value = TRY(bits_in<int8_t>(bytes, name));
  if (value != 0 && value != 1) {
    return undecodable(fmt::format("Unexpected byte received by {}: {}", name, value));
  }
  return value == 1 ? "true" : "false";
}

Text escaped_text(std::string_view bytes, std::string_view /*name*/) {
  std::string text;
  for (const char c : bytes) {
    text += c >= ' ' && c <= '~' && c != '\\' ? std::string(1, c)
                                              : fmt::format("\\x{:02X}", static_cast<uint8_t>(c));
  }
  return text;
}

Text unchanged_text(std::string_view bytes, std::string_view /*name*/) {
  return std::string(bytes);
}

Text uuid_text(const std::string& text) {
  constexpr std::array<size_t, 5> widths = {8, 4, 4, 4, 12};
  auto groups = split(lower_case(text), '-');
  for (size_t i = 0; i < groups.size(); ++i) {
    if (groups.size() != widths.size() || groups[i].empty() || groups[i].size() > widths[i] ||
        groups[i].find_first_not_of("0123456789abcdef") != std::string::npos) {
      return undecodable("Error parsing data into UUID");
    }
    groups[i].insert(0, widths[i] - groups[i].size(), '0');
  }
  return join_with("-", groups);
}

using PlainDeserializer = Text (*)(std::string_view bytes, std::string_view name);
constexpr auto plain_deserializers = std::to_array<std::pair<std::string_view, PlainDeserializer>>({
    {"", unchanged_text},
    {"ByteArrayDeserializer", unchanged_text},  // Java would print the array's address.
    {"ByteBufferDeserializer", unchanged_text},
    {"BytesDeserializer", escaped_text},
    {"BooleanDeserializer", boolean_text},
    {"ShortDeserializer", integer_text<int16_t>},
    {"IntegerDeserializer", integer_text<int32_t>},
    {"LongDeserializer", integer_text<int64_t>},
    {"FloatDeserializer", real_text<float, uint32_t>},
    {"DoubleDeserializer", real_text<double, uint64_t>},
});

}  // namespace

ToolResult<Deserializer> make_deserializer(std::string_view class_name,
                                           const std::string& encoding) {
  constexpr std::string_view package = "org.apache.kafka.common.serialization.";
  const std::string_view name =
      class_name.starts_with(package) ? class_name.substr(package.size()) : class_name;
  for (const auto& row : plain_deserializers) {
    if (row.first == name) {
      return [&row](std::string_view bytes) { return row.second(bytes, row.first); };
    }
  }
  if (name != "StringDeserializer" && name != "UUIDDeserializer") {
    return tool_failure("java.lang.ClassNotFoundException", std::string(class_name));
  }
  if (!to_utf8("", encoding)) {
    return undecodable("Unsupported encoding " + encoding);
  }
  return [encoding, is_uuid = name == "UUIDDeserializer"](std::string_view bytes) {
    const std::string text = to_utf8(bytes, encoding).value_or("");
    return is_uuid ? uuid_text(text) : text;
  };
}

}  // namespace kafka
