// error_codes_in(): every error code of a response, at any depth, as its wire() describes them.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "protocol/describe.h"

namespace kafka {

namespace detail {

struct ErrorCodeCollector {
  std::vector<int16_t> codes;

  template <class F>
  void operator()(const char* name, const F& field, auto... /*options*/) {
    if constexpr (std::is_same_v<F, int16_t>) {
      if (std::string_view(name).ends_with("error_code")) {
        codes.push_back(field);
      }
    } else if constexpr (Struct<F>) {
      F::wire(field, *this);
    } else if constexpr (IsVector<F>::value) {
      if constexpr (Struct<typename F::value_type>) {
        for (const auto& element : field) {
          F::value_type::wire(element, *this);
        }
      }
    }
  }
  // Tagged fields are skipped, because none of them holds a request's error code.
  void tagged(const auto&... /*field*/) {}
};

}  // namespace detail

template <Message M>
[[gnu::cold]] std::vector<int16_t> error_codes_in(const M& response) {
  detail::ErrorCodeCollector collector;
  M::wire(response, collector);
  return std::move(collector.codes);
}

}  // namespace kafka
