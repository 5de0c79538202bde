// Arithmetic that stops at the limits of int64_t instead of overflowing.
//
// A setting may be as large as 9223372036854775807, which people write for "never". Every sum or
// product with a configured time or size uses these functions, so that "never" stays in the future.
// The names are those of C++26's <numeric>.
#pragma once

#include <cstdint>

namespace kafka {

constexpr int64_t add_sat(int64_t a, int64_t b) {
  int64_t sum = 0;
  if (!__builtin_add_overflow(a, b, &sum)) {
    return sum;
  }
  return b < 0 ? INT64_MIN : INT64_MAX;
}

constexpr int64_t sub_sat(int64_t a, int64_t b) {
  int64_t difference = 0;
  if (!__builtin_sub_overflow(a, b, &difference)) {
    return difference;
  }
  return b < 0 ? INT64_MAX : INT64_MIN;
}

constexpr int64_t mul_sat(int64_t a, int64_t b) {
  int64_t product = 0;
  if (!__builtin_mul_overflow(a, b, &product)) {
    return product;
  }
  return (a < 0) != (b < 0) ? INT64_MIN : INT64_MAX;
}

}  // namespace kafka
