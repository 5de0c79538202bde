// Text in the columns of a terminal.
#pragma once

#include <string>
#include <string_view>

namespace kraftlab {

// How many columns the text takes: none for a combining mark, two for a wide character, and one
// for each byte that is not UTF-8.
size_t columns_in(std::string_view text);

// The first character if it is a letter, mark, number, punctuation or symbol in UTF-8. Otherwise empty.
std::string_view graphic_prefix(std::string_view text);

// The longest beginning that fits in so many columns. A letter is never parted from its marks.
std::string_view clipped(std::string_view text, size_t columns);

// The text with blanks behind it, up to so many columns.
std::string padded(std::string_view text, size_t columns);

// The text in lines of at most so many columns (0: no limit), broken at blanks. The lines after the first are
// indented, and the first has as much less room. Other blanks stay: a value may have several in a row.
std::string folded(std::string_view text, size_t columns, size_t indent);

}  // namespace kraftlab
