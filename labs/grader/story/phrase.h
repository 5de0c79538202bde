// Phrase: a text that the page translates. The server sends its English template and its arguments,
// because one recording is shown to readers of several languages.
//
// xgettext finds the templates by the name phrase(), and labs/console/*.po translates them.
#pragma once

#include <concepts>
#include <string>
#include <utility>
#include <vector>

namespace kraftlab {

struct Phrase {
  Phrase() = default;
  explicit Phrase(std::string verbatim) : text(std::move(verbatim)) {}
  explicit Phrase(std::integral auto number) : text(std::to_string(number)) {}

  std::string text;  // The English text, with the arguments filled in.
  // The template to translate, or null if the text has no translation.
  const char* pattern = nullptr;
  std::vector<Phrase> arguments;  // one for each {} of the pattern
};

Phrase phrase_of(const char* pattern, std::vector<Phrase> arguments);

template <class... Args>
Phrase phrase(const char* pattern, const Args&... arguments) {
  return phrase_of(pattern, {Phrase(arguments)...});
}

// Joins two sentences with a space.
Phrase operator+(const Phrase& first, const Phrase& second);

}  // namespace kraftlab
