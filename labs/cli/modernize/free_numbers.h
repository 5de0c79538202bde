// Finds ports and node ids that the file being modernized does not use yet. These functions do no I/O.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace kraftlab {

// Returns all numbers in a text. Any of them may be a port that is in use.
std::set<std::string> numbers_in(std::string_view text);
// Returns the first number from `first` on that is not in `taken`, and adds it to `taken`.
std::string take_number(int first, std::set<std::string>& taken);

}  // namespace kraftlab
