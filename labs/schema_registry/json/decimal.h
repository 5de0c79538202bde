// Decimal: a JSON number without rounding. Pure.
#pragma once

#include <compare>

#include "labs/schema_registry/json/schema_json.h"

namespace kraftlab::schemas {

inline constexpr int64_t decimal_digits_max = 5000;  // on each side of the point

class Decimal {
 public:
  // "-12.30", "1E+3". None if it is not a number, or is beyond decimal_digits_max.
  static std::optional<Decimal> parse(std::string_view text);
  static std::optional<Decimal> of(const SchemaJson& number);
  // `bytes` are the unscaled integer in two's complement, the highest byte first.
  static std::optional<Decimal> from_bytes(std::string_view bytes, int64_t scale);

  bool fits(int64_t precision, int64_t scale) const;
  // These two need a scale that the number fits. The bytes are at least `size_min`.
  std::string to_bytes(int64_t scale, size_t size_min) const;
  std::string to_text(int64_t scale) const;
  // Equal numbers have the same text.
  std::string to_text() const;

  bool is_integer() const { return exponent_ >= 0; }
  bool is_multiple_of(const Decimal& positive) const;
  // The nearest integer above (direction 1) or below (-1).
  Decimal next_integer(int direction) const;

  bool operator==(const Decimal&) const = default;
  std::strong_ordering operator<=>(const Decimal& other) const;

 private:
  static Decimal from_digits(const std::string& digits, int64_t exponent);
  // The digits of the number times 10^scale, with their sign and without a fraction.
  std::string unscaled(int64_t scale) const;

  int sign_ = 0;
  std::string digits_;  // without zeros at either end
  int64_t exponent_ = 0;
};

}  // namespace kraftlab::schemas
