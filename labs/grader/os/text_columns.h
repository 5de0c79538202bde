// Text in the columns of a terminal.
#pragma once

#include <string>
#include <string_view>

namespace kraftlab {

// How many columns the text takes: characters, not bytes.
size_t columns_in(std::string_view text);

// The text in lines of at most so many columns (0: no limit), broken at blanks. The lines after the first are
// indented, and the first has as much less room. Other blanks stay: a value may have several in a row.
std::string folded(std::string_view text, size_t columns, size_t indent);

}  // namespace kraftlab
