// Decimal: a JSON number without rounding. Pure.
#pragma once

#include <compare>

#include "labs/schema_registry/json/schema_json.h"

namespace kraftlab::schemas {

// The limit applies to each side of the decimal point.
inline constexpr int64_t decimal_digits_max = 5000;

class Decimal {
 public:
  // Parses a number such as "-12.30" or "1E+3". Returns nullopt if the text is not a number, or
  // exceeds decimal_digits_max.
  static std::optional<Decimal> parse(std::string_view text);
  static std::optional<Decimal> of(const SchemaJson& number);
  // `bytes` are the unscaled integer in two's complement, the highest byte first.
  static std::optional<Decimal> from_bytes(std::string_view bytes, int64_t scale);

  bool fits(int64_t precision, int64_t scale) const;
  // The number must fit `scale` in these two functions. to_bytes() pads its result to `size_min`.
  std::string to_bytes(int64_t scale, size_t size_min) const;
  std::string to_text(int64_t scale) const;
  // Returns a canonical text, which is the same for equal numbers.
  std::string to_text() const;

  bool is_integer() const { return exponent_ >= 0; }
  bool is_multiple_of(const Decimal& positive) const;
  // Returns the nearest integer that is greater (direction 1) or smaller (direction -1).
  Decimal next_integer(int direction) const;

  bool operator==(const Decimal&) const = default;
  std::strong_ordering operator<=>(const Decimal& other) const;

 private:
  static Decimal from_digits(const std::string& digits, int64_t exponent);
  // Returns the signed digits of the number times 10^scale, without any fraction.
  std::string unscaled(int64_t scale) const;

  int sign_ = 0;
  std::string digits_;  // The significant digits, without leading or trailing zeros.
  int64_t exponent_ = 0;
};

}  // namespace kraftlab::schemas
