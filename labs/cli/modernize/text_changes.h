// Changes of ranges in a text; everything between the ranges stays byte for byte. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kraftlab {

struct TextChange {
  size_t begin = 0;
  size_t end = 0;
  std::string text;
};

// The ranges refer to the text before any change, and they do not overlap.
class TextChanges {
 public:
  void replace(size_t begin, size_t end, std::string text);
  // Insertions at one place appear in the order of the calls.
  void insert(size_t at, std::string text) { replace(at, at, std::move(text)); }
  std::string apply_to(std::string_view text) const;

 private:
  std::vector<TextChange> changes_;
};

// Returns small changes that turn `before` into `after`. Words that both texts share stay
// untouched.
std::vector<TextChange> changes_between(std::string_view before, std::string_view after);

size_t line_begin(std::string_view text, size_t at);
// Returns the end of the line that contains `at`, before its \n or \r\n.
size_t line_end(std::string_view text, size_t at);
// What the first line ends with: "\r\n" or "\n".
std::string_view newline_of(std::string_view text);
// The lines without their ends.
std::vector<std::string_view> lines_in(std::string_view text);
// Formats each line of `words` as a comment line. `start` is the indentation and the "# ".
std::string comment_lines(std::string_view words, std::string_view start, std::string_view newline);

}  // namespace kraftlab
