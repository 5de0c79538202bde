#include "broker/core/security/jaas.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "broker/base/text.h"

namespace kafka {
namespace {

class JaasParser {
 public:
  explicit JaasParser(std::string_view text) : whole_(text), rest_(text) {}

  bool at_end() {
    skip_blanks();
    return rest_.empty();
  }

  bool accept(char sign) {
    skip_blanks();
    const bool found = rest_.starts_with(sign);
    rest_.remove_prefix(found ? 1 : 0);
    return found;
  }

  Result<std::string> value(std::string_view what) {
    skip_blanks();
    if (rest_.starts_with('"') || rest_.starts_with('\'')) {
      return quoted();
    }
    const std::string_view word = rest_.substr(0, rest_.find_first_of(" \t\r\n=;{}\"'"));
    if (word.empty()) {
      return expected(what);
    }
    rest_.remove_prefix(word.size());
    return std::string(word);
  }

  Result<JaasModule> module() {
    JaasModule parsed;
    parsed.class_name = TRY(value("the class of a login module"));
    constexpr std::string_view flag_words = "the word required after the class";
    const std::string word = TRY(value(flag_words));
    const std::string flag = lower_case(word);
    if (flag != "required" && flag != "requisite" && flag != "sufficient" && flag != "optional") {
      return expected(flag_words);
    }
    while (!accept(';')) {
      const std::string name = TRY(value("an option, or ; after the last one"));
      if (!accept('=')) {
        return expected("= after the name of an option");
      }
      parsed.options[name] = TRY(value("the value of an option"));
    }
    return parsed;
  }

  std::unexpected<Error> expected(std::string_view what) const {
    const auto line = std::ranges::count(whole_.substr(0, whole_.size() - rest_.size()), '\n') + 1;
    return fail(ErrorCode::InvalidConfig, fmt::format("line {}: expected {}", line, what));
  }

 private:
  void skip_past(std::string_view end) {
    const size_t at = rest_.find(end, 2);
    rest_.remove_prefix(at == std::string_view::npos ? rest_.size() : at + end.size());
  }

  void skip_blanks() {
    while (!rest_.empty()) {
      if (rest_.starts_with("//")) {
        skip_past("\n");
      } else if (rest_.starts_with("/*")) {
        skip_past("*/");
      } else if (std::isspace(static_cast<unsigned char>(rest_.front())) != 0) {
        rest_.remove_prefix(1);
      } else {
        return;
      }
    }
  }

  Result<std::string> quoted() {
    constexpr std::string_view escapes = "abfnrtv";
    constexpr std::string_view escaped = "\a\b\f\n\r\t\v";
    std::string text;
    for (size_t at = 1; at < rest_.size() && rest_[at] != '\n'; ++at) {
      if (rest_[at] == rest_.front()) {
        rest_.remove_prefix(at + 1);
        return text;
      }
      if (rest_[at] == '\\' && at + 1 < rest_.size()) {
        const size_t known = escapes.find(rest_[++at]);
        text += known == std::string_view::npos ? rest_[at] : escaped[known];
      } else {
        text += rest_[at];
      }
    }
    return expected("a closing quote");
  }

  std::string_view whole_;
  std::string_view rest_;
};

}  // namespace

Result<JaasModule> parse_jaas_module(std::string_view text) {
  JaasParser parser(text);
  JaasModule parsed = TRY(parser.module());
  if (!parser.at_end()) {
    return parser.expected("only one login module");
  }
  return parsed;
}

Result<JaasSections> parse_jaas_file(std::string_view text) {
  JaasParser parser(text);
  JaasSections sections;
  while (!parser.at_end()) {
    const std::string name = TRY(parser.value("the name of a section, such as KafkaServer"));
    if (!parser.accept('{')) {
      return parser.expected("{ after the name of a section");
    }
    std::vector<JaasModule>& modules = sections[name];
    while (!parser.accept('}')) {
      JaasModule parsed = TRY(parser.module());
      modules.push_back(std::move(parsed));
    }
    if (!parser.accept(';')) {
      return parser.expected("; after }");
    }
  }
  return sections;
}

}  // namespace kafka
