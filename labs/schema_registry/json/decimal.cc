#include "labs/schema_registry/json/decimal.h"

#include <boost/multiprecision/cpp_int.hpp>

#include "broker/base/text.h"

namespace kraftlab::schemas {

using BigInteger = boost::multiprecision::number<boost::multiprecision::cpp_int_backend<>,
                                                 boost::multiprecision::et_off>;

Decimal Decimal::from_digits(const std::string& digits, int64_t exponent) {
  Decimal number;
  if (const size_t first = digits.find_first_not_of("-0"); first != std::string::npos) {
    const size_t end = digits.find_last_not_of('0') + 1;
    number.sign_ = digits.starts_with('-') ? -1 : 1;
    number.digits_ = digits.substr(first, end - first);
    number.exponent_ = exponent + static_cast<int64_t>(digits.size() - end);
  }
  return number;
}

std::optional<Decimal> Decimal::parse(std::string_view text) {
  const size_t mark = text.find_first_of("eE");
  const std::string_view power = mark == std::string_view::npos ? "0" : text.substr(mark + 1);
  const auto exponent = kafka::parse_number<int32_t>(power.substr(power.starts_with('+') ? 1 : 0));
  std::string digits(text.substr(0, mark));
  const size_t point = std::min(digits.find('.'), digits.size());
  digits.erase(point, 1);
  const size_t first = digits.starts_with('-') ? 1 : 0;
  if (!exponent || point <= first ||
      digits.find_first_not_of("0123456789", first) != std::string::npos) {
    return std::nullopt;
  }
  const Decimal number =
      from_digits(digits, *exponent - static_cast<int64_t>(digits.size() - point));
  return number.fits(2 * decimal_digits_max, decimal_digits_max) ? std::optional(number)
                                                                 : std::nullopt;
}

std::optional<Decimal> Decimal::of(const SchemaJson& number) {
  return is_json_number(number) ? parse(json_text(number)) : std::nullopt;
}

std::optional<Decimal> Decimal::from_bytes(std::string_view bytes, int64_t scale) {
  if (std::ssize(bytes) > decimal_digits_max) {
    return std::nullopt;
  }
  BigInteger number = !bytes.empty() && static_cast<uint8_t>(bytes[0]) >= 0x80U ? -1 : 0;
  for (const char byte : bytes) {
    number = number * 256 + int{static_cast<uint8_t>(byte)};
  }
  return from_digits(number.str(), -scale);
}

bool Decimal::fits(int64_t precision, int64_t scale) const {
  return sign_ == 0 ||
         (exponent_ + scale >= 0 && std::ssize(digits_) + exponent_ + scale <= precision);
}

std::string Decimal::unscaled(int64_t scale) const {
  const int64_t size = std::ssize(digits_) + exponent_ + scale;
  if (sign_ == 0 || size <= 0) {
    return "0";
  }
  std::string digits = digits_;
  digits.resize(static_cast<size_t>(size), '0');
  return sign_ < 0 ? '-' + digits : digits;
}

// The bits of a negative number n are those of -n - 1, inverted.
std::string Decimal::to_bytes(int64_t scale, size_t size_min) const {
  BigInteger rest(unscaled(scale));
  rest = sign_ < 0 ? -rest - 1 : rest;
  std::string bytes;
  for (int byte = 0x80; rest != 0 || byte >= 0x80 || bytes.size() < size_min; rest /= 256) {
    byte = static_cast<int>(rest % 256);
    bytes += static_cast<char>(sign_ < 0 ? ~byte : byte);
  }
  return {bytes.rbegin(), bytes.rend()};
}

std::string Decimal::to_text(int64_t scale) const {
  std::string digits = fmt::format("{:0>{}}", unscaled(scale).substr(sign_ < 0 ? 1 : 0), scale + 1);
  digits.insert(digits.end() - scale, scale > 0 ? 1 : 0, '.');
  return sign_ < 0 ? '-' + digits : digits;
}

std::string Decimal::to_text() const {
  constexpr int64_t zeros_max = 20;
  return is_integer() && exponent_ <= zeros_max
             ? unscaled(0)
             : fmt::format("{}e{}", unscaled(-exponent_), exponent_);
}

bool Decimal::is_multiple_of(const Decimal& positive) const {
  const int64_t scale = -std::min(exponent_, positive.exponent_);
  return BigInteger(unscaled(scale)) % BigInteger(positive.unscaled(scale)) == 0;
}

Decimal Decimal::next_integer(int direction) const {
  const int step = is_integer() || sign_ == direction ? direction : 0;
  return from_digits((BigInteger(unscaled(0)) + step).str(), 0);
}

std::strong_ordering Decimal::operator<=>(const Decimal& other) const {
  const auto magnitude = [](const Decimal& number) {
    return std::pair(std::ssize(number.digits_) + number.exponent_,
                     std::string_view(number.digits_));
  };
  if (sign_ != other.sign_) {
    return sign_ <=> other.sign_;
  }
  return sign_ < 0 ? magnitude(other) <=> magnitude(*this) : magnitude(*this) <=> magnitude(other);
}

}  // namespace kraftlab::schemas
