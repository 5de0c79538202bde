// Finds ports and ids that a file does not use yet. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace kraftlab {

// The numbers in a text, which are the ports that it may use.
std::set<std::string> numbers_in(std::string_view text);
// The first number from `first` on that is not taken. It is taken afterwards.
std::string take_number(int first, std::set<std::string>& taken);

}  // namespace kraftlab
