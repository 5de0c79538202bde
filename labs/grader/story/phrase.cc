#include "labs/grader/story/phrase.h"

#include <string_view>

namespace kraftlab {

Phrase phrase_of(const char* pattern, std::vector<Phrase> arguments) {
  Phrase made;
  std::string_view rest = pattern;
  for (const Phrase& argument : arguments) {
    const size_t place = rest.find("{}");
    made.text.append(rest.substr(0, place)).append(argument.text);
    rest.remove_prefix(place == std::string_view::npos ? rest.size() : place + 2);
  }
  made.text.append(rest);
  made.pattern = pattern;
  made.arguments = std::move(arguments);
  return made;
}

Phrase operator+(const Phrase& first, const Phrase& second) {
  return phrase_of("{} {}", {first, second});
}

}  // namespace kraftlab
