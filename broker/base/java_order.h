// The order in which Java's HashMap gives its keys back.
//
// Kafka's tools print the settings of a topic in that order, its coordinator walks a topology in it,
// and its broker lists quotas so. A key's place is its hash modulo the table's size (16 at first,
// doubled whenever it is more than three quarters full); keys of one place keep the order in which
// they came.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/base/java_text.h"

namespace kafka {

inline constexpr uint32_t java_first_table_size = 16;

// The place of a key in a HashMap of `size` keys.
constexpr uint32_t java_map_place(int32_t hash, size_t size,
                                  uint32_t table_size = java_first_table_size) {
  while (size > table_size * size_t{3} / 4) {
    table_size *= 2;
  }
  const auto bits = static_cast<uint32_t>(hash);
  return (bits ^ bits >> 16) & (table_size - 1);
}

// Sorts `items` by the place of `name_of(item)` in a HashMap that holds all of them.
template <class T, class NameOf>
void sort_as_java_map(std::vector<T>& items, NameOf name_of) {
  std::ranges::stable_sort(items, {}, [&, size = items.size()](const T& item) {
    return java_map_place(java_hash(name_of(item)), size);
  });
}

}  // namespace kafka
