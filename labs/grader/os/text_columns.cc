#include "labs/grader/os/text_columns.h"

#include <algorithm>

namespace kraftlab {

size_t columns_in(std::string_view text) {
  return static_cast<size_t>(std::ranges::count_if(
      text, [](char byte) { return (static_cast<unsigned char>(byte) & 0xc0) != 0x80; }));
}

std::string folded(std::string_view text, size_t columns, size_t indent) {
  std::string out;
  while (columns > indent && columns_in(text) > columns - indent) {
    size_t end = text.npos;  // the last blank that still fits; else the first
    for (size_t at = text.find(' ', 1); at != text.npos; at = text.find(' ', at + 1)) {
      if (end != text.npos && columns_in(text.substr(0, at)) > columns - indent) {
        break;
      }
      end = at;
    }
    if (end == text.npos) {
      break;
    }
    out.append(text.substr(0, end)).append("\n").append(indent, ' ');
    text.remove_prefix(end + 1);
  }
  return out.append(text);
}

}  // namespace kraftlab
