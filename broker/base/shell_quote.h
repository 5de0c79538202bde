// Quoting for commands that are printed for a user to paste into a POSIX shell.
#pragma once

#include <string>
#include <string_view>

namespace kafka {

// Always quotes, so that the shell reads `text` as one word and expands nothing in it.
inline std::string shell_quoted(std::string_view text) {
  std::string word = "'";
  for (const char c : text) {
    word += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  }
  return word + "'";
}

}  // namespace kafka
