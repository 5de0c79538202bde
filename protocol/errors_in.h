// holds_error(): whether a response contains a certain error, at the top level or in any
// of its parts.
#pragma once

#include <string_view>
#include <type_traits>

#include "protocol/describe.h"
#include "protocol/error.h"

namespace kafka {

namespace detail {

struct ErrorSearch {
  int16_t wanted;
  bool found = false;

  template <class F, class... Rest>
  constexpr void operator()(const char* name, const F& field, const Rest&...) {
    look(name, field);
  }
  template <class F, class... Rest>
  constexpr void tagged(int, const char* name, const F& field, const Rest&...) {
    look(name, field);
  }

 private:
  template <class F>
  constexpr void look(const char* name, const F& field) {
    if constexpr (std::is_same_v<F, int16_t>) {
      found = found || (field == wanted && std::string_view(name) == "error_code");
    } else if constexpr (IsVector<F>::value) {
      if constexpr (Struct<typename F::value_type>) {
        for (size_t i = 0; i < field.size(); ++i) {
          F::value_type::wire(field[i], *this);
        }
      }
    } else if constexpr (IsOptional<F>::value) {
      if (field) {
        look(name, *field);
      }
    } else if constexpr (Struct<F>) {
      F::wire(field, *this);
    }
  }
};

}  // namespace detail

template <Struct Response>
constexpr bool holds_error(const Response& response, ErrorCode code) {
  detail::ErrorSearch search{static_cast<int16_t>(code)};
  Response::wire(response, search);
  return search.found;
}

}  // namespace kafka
