#include "labs/cli/modernize/variables.h"

#include <algorithm>

#include "broker/base/text.h"

namespace kraftlab {
namespace {

// Returns the length of the ${...} that begins the text, or 0 if there is none.
size_t braces_at(std::string_view text) {
  if (!text.starts_with("${")) {
    return 0;
  }
  int open = 0;
  for (size_t i = 1; i < text.size(); ++i) {
    open += text[i] == '{' ? 1 : 0;
    if (text[i] == '}' && --open == 0) {
      return i + 1;
    }
  }
  return text.size();
}

}  // namespace

std::vector<std::string> split_at(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  size_t begin = 0;
  for (size_t at = 0; at < text.size();) {
    if (text.substr(at).starts_with(separator)) {
      parts.emplace_back(kafka::trim(text.substr(begin, at - begin)));
      at += separator.size();
      begin = at;
    } else {
      at += std::max<size_t>(braces_at(text.substr(at)), 1);
    }
  }
  if (const std::string_view last = kafka::trim(text.substr(begin)); !last.empty()) {
    parts.emplace_back(last);
  }
  return parts;
}

}  // namespace kraftlab
