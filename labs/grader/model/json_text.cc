#include "labs/grader/model/json_text.h"

namespace kraftlab {

// The depth is checked in a pass of its own. The library's parser can report depths to a callback,
// but then takes quadratic time on a list of objects.
nlohmann::json parse_json(std::string_view text) {
  int depth = 0;
  bool in_string = false;
  for (size_t i = 0; i < text.size() && depth >= 0; ++i) {
    const char c = text[i];
    if (c == '\\') {
      ++i;
    } else if (c == '"') {
      in_string = !in_string;
    } else if (!in_string && (c == ']' || c == '}')) {
      --depth;
    } else if (!in_string && (c == '[' || c == '{') && ++depth > json_depth_max) {
      return nlohmann::json::value_t::discarded;
    }
  }
  return nlohmann::json::parse(text, nullptr, false);
}

}  // namespace kraftlab
