#include "labs/cli/modernize/free_numbers.h"

namespace kraftlab {

std::set<std::string> numbers_in(std::string_view text) {
  constexpr std::string_view digits = "0123456789";
  std::set<std::string> numbers;
  for (size_t at = text.find_first_of(digits); at != std::string_view::npos;) {
    const size_t end = text.find_first_not_of(digits, at);
    numbers.emplace(text.substr(at, end - at));
    at = text.find_first_of(digits, end);
  }
  return numbers;
}

std::string take_number(int first, std::set<std::string>& taken) {
  while (!taken.insert(std::to_string(first)).second) {
    ++first;
  }
  return std::to_string(first);
}

}  // namespace kraftlab
