// Result<T>: the value of an operation, or the Kafka error that it failed with.
//
// Expected failures (invalid input, a fenced epoch, a missing topic) are Errors. An Error has the
// error code that a client will see, and one sentence for people. A broken invariant is not an
// Error, but a CHECK (broker/base/check.h).
//
//   const Segment* segment = TRY(segment_at(offset));   // its value, or return its error from here
//
// TRY must be the whole initializer, the whole argument of a return, or a whole statement. There
// the early return is easy to see, and no half-evaluated expression is left.
// tests/unit/core/try_test.cc finds other forms.
#pragma once

#include <expected>
#include <string>
#include <utility>

#include "protocol/error.h"

namespace kafka {

struct Error {
  ErrorCode code = ErrorCode::UnknownServerError;
  std::string message;

  friend bool operator==(const Error&, const Error&) = default;
};

template <class T = void>
using Result = std::expected<T, Error>;

// Creates a failed Result: `return fail(ErrorCode::InvalidRequest, "negative size");`
[[nodiscard]] inline std::unexpected<Error> fail(ErrorCode code, std::string message = {}) {
  return std::unexpected<Error>(Error{code, std::move(message)});
}

// The value of a TRY. Unlike the result of operator*, it may be discarded.
template <class Tried>
[[gnu::always_inline]] inline decltype(auto) tried_value(Tried&& tried) {
  return *std::forward<Tried>(tried);
}

}  // namespace kafka

#define TRY(...)                                                                \
  __extension__({                                                               \
    auto&& tried = (__VA_ARGS__);                                               \
    if (!tried) [[unlikely]] {                                                  \
      return ::std::unexpected(::std::forward<decltype(tried)>(tried).error()); \
    }                                                                           \
    ::kafka::tried_value(::std::forward<decltype(tried)>(tried));               \
  })
