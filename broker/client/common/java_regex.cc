// Translates Java's regular expressions into those of Boost.Regex, which matches bytes.
#include <fmt/format.h>

#include <bit>
#include <boost/regex.hpp>
#include <charconv>

#include "broker/base/text.h"
#include "broker/client/common/addresses.h"
#include "broker/client/common/console.h"
#include "broker/client/common/java_pattern.h"
#include "broker/client/common/text.h"
#include "protocol/result.h"

namespace kafka {

namespace {

class RegexTranslator {
 public:
  explicit RegexTranslator(std::string_view expression) : whole_(expression), rest_(expression) {}

  ToolResult<std::string> translate() {
    std::string out;
    while (!rest_.empty()) {
      const std::string part = TRY(next_part());
      out += part;
    }
    return out;
  }

  std::unexpected<ToolError> refuse(std::string_view why) const {
    return tool_failure("java.util.regex.PatternSyntaxException",
                        fmt::format("\"{}\" is not a regular expression: {}", whole_, why));
  }

 private:
  bool skip(std::string_view prefix) {
    const bool found = rest_.starts_with(prefix);
    rest_.remove_prefix(found ? prefix.size() : 0);
    return found;
  }

  std::string take(size_t count) {
    std::string taken(rest_.substr(0, count));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string take_through(char end) { return take(std::min(rest_.find(end), rest_.size()) + 1); }

  std::unexpected<ToolError> unsupported(std::string_view what) const {
    return tool_failure("java.util.regex.PatternSyntaxException",
                        fmt::format("kraftlab's tools do not support {} in \"{}\"", what, whole_));
  }

  static std::string literal(char c) { return fmt::format("\\x{:02x}", static_cast<uint8_t>(c)); }

  ToolResult<std::string> next_part() {
    if (skip("[")) {
      return character_class();
    }
    if (skip("\\")) {
      return escape(false);
    }
    if (rest_.starts_with("(?") || rest_.starts_with("(*")) {
      return group_opening();
    }
    if (rest_.starts_with('{')) {
      const std::string bounds = take_through('}');
      if (bounds.size() < 3 || bounds[1] == ',' ||
          bounds.find_first_not_of("{0123456789,") != bounds.size() - 1 || bounds.back() != '}') {
        return refuse("Illegal repetition");
      }
      return bounds;
    }
    const size_t bytes = std::countl_one(static_cast<uint8_t>(rest_.front()));
    return bytes > 1 ? "(?:" + take(bytes) + ")" : take(1);
  }

  ToolResult<std::string> group_opening() {
    for (const char* opening : {"(?:", "(?=", "(?!", "(?>", "(?<"}) {
      if (skip(opening)) {
        return opening;
      }
    }
    std::string flags = take(std::min(rest_.find_first_of(":)"), rest_.size()) + 1);
    if (flags[1] != '?' || flags.find_first_not_of("imsduU-", 2) != flags.size() - 1) {
      return unsupported(flags);
    }
    // These flags only affect non-ASCII characters, so they are dropped.
    std::erase_if(flags, [](char c) { return c == 'd' || c == 'u' || c == 'U'; });
    return flags == "(?)" ? "" : flags;
  }

  // Translates an escape sequence whose backslash has already been consumed.
  ToolResult<std::string> escape(bool in_class) {
    if (rest_.empty()) {
      return refuse("Unescaped trailing backslash");
    }
    const char c = take(1).front();
    if (c == 'Q') {
      std::string quoted;
      while (!rest_.empty() && !skip("\\E")) {
        quoted += literal(take(1).front());
      }
      return quoted;
    }
    if (c == 'p' || c == 'P') {
      return named_class(c == 'P', in_class);
    }
    if (c == 'u' || c == 'x' || c == '0') {
      return code_point(c);
    }
    if (c == 'v' || c == 'h') {
      const std::string members = c == 'v' ? R"(\x0a-\x0d)" : R"(\x09\x20)";
      return in_class ? members : "[" + members + "]";
    }
    if (std::string_view(in_class ? "dDsSwWtnrfae" : "dDsSwWtnrfaeHVRbBAzZkc123456789")
            .contains(c)) {
      return std::string{'\\', c};
    }
    if (std::isalnum(static_cast<uint8_t>(c)) != 0 || static_cast<uint8_t>(c) >= 0x80) {
      return unsupported(std::string{'\\', c});
    }
    return literal(c);
  }

  ToolResult<std::string> code_point(char kind) {
    const bool is_octal = kind == '0';
    const size_t count =
        is_octal ? std::min<size_t>(rest_.find_first_not_of("01234567"), 3) : (kind == 'u' ? 4 : 2);
    const std::string digits = take(count);
    unsigned code = 0;
    const char* end = digits.data() + digits.size();
    if (std::from_chars(digits.data(), end, code, is_octal ? 8 : 16).ptr != end || digits.empty() ||
        code >= 0x80) {
      return unsupported(fmt::format("\\{}{}", kind, digits));
    }
    return literal(static_cast<char>(code));
  }

  ToolResult<std::string> named_class(bool negated, bool in_class) {
    const std::string name = rest_.starts_with('{') ? take_through('}') : "{" + take(1) + "}";
    const ClientProperties unicode = {{"{L}", "{Alpha}"},
                                      {"{Ll}", "{Lower}"},
                                      {"{Lu}", "{Upper}"},
                                      {"{N}", "{Digit}"},
                                      {"{Nd}", "{Digit}"}};
    const std::string posix = text_of(unicode, name, name);
    constexpr std::string_view known =
        "{Lower}{Upper}{Alpha}{Digit}{Alnum}{Punct}{Graph}{Print}{Blank}{Cntrl}{XDigit}{Space}";
    if (!posix.ends_with('}') || !known.contains(posix)) {
      return unsupported("\\p" + name);
    }
    const std::string members =
        fmt::format("[:{}{}:]", negated ? "^" : "", lower_case(posix.substr(1, posix.size() - 2)));
    return in_class ? members : "[" + members + "]";
  }

  // Translates a character class whose "[" has already been consumed. Java's nested classes and &&
  // intersections both become groups.
  ToolResult<std::string> character_class() {
    const bool negated = skip("^");
    std::string conditions;
    std::string members = TRY(class_union(true));
    while (skip("&&")) {
      conditions += "(?=" + members + ")";
      members = TRY(class_union(false));
    }
    if (!skip("]")) {
      return refuse("Unclosed character class");
    }
    return negated ? "(?:(?!" + conditions + members + ")[\\s\\S])"
                   : "(?:" + conditions + members + ")";
  }

  ToolResult<std::string> class_union(bool is_first) {
    std::vector<std::string> choices;
    std::string members = is_first && skip("]") ? literal(']') : "";
    while (!rest_.empty() && !rest_.starts_with(']') && !rest_.starts_with("&&")) {
      if (rest_.starts_with("[:")) {
        tool_log(Severity::Warning, "In Java, [[:digit:]] is a list of letters. Write \\p{Digit}.",
                 "java.util.regex.Pattern");
      }
      if (skip("[")) {
        auto nested = TRY(character_class());
        choices.push_back(std::move(nested));
        continue;
      }
      const std::string member = TRY(class_member());
      members += member;
      const bool is_one_character = member.size() == 4 && member.starts_with("\\x");
      if (is_one_character && rest_.starts_with('-') && rest_.size() > 1 && rest_[1] != ']' &&
          rest_[1] != '[') {
        rest_.remove_prefix(1);
        const std::string last = TRY(class_member());
        members += "-" + last;
      }
    }
    if (!members.empty()) {
      choices.push_back("[" + members + "]");
    }
    return choices.empty() ? "[\\s\\S]" : "(?:" + join_with("|", choices) + ")";
  }

  ToolResult<std::string> class_member() {
    if (static_cast<uint8_t>(rest_.front()) >= 0x80) {
      return unsupported("a non-ASCII character between [ and ]");
    }
    return skip("\\") ? escape(true) : literal(take(1).front());
  }

  std::string_view whole_;
  std::string_view rest_;
};

}  // namespace

ToolResult<RegexSearch> compile_java_regex(std::string_view expression, bool whole) {
  RegexTranslator translator(expression);
  const std::string translated = TRY(translator.translate());
  boost::regex regex;
  try {
    regex.assign(translated, boost::regex::perl | boost::regex::no_mod_m | boost::regex::no_mod_s);
  } catch (const boost::regex_error& error) {
    const std::string_view why = error.what();
    return translator.refuse(why.substr(0, why.find("  The error occurred")));
  }
  return [regex, whole, expression = std::string(expression)](
             std::string_view text, size_t from) -> std::optional<std::pair<size_t, size_t>> {
    const char* begin = text.data();
    const char* end = begin + text.size();
    boost::cmatch match;
    try {
      if (whole ? boost::regex_match(begin, end, match, regex)
                : boost::regex_search(begin + from, end, match, regex, boost::match_not_dot_newline,
                                      begin)) {
        return std::pair(match[0].first - begin, match[0].second - begin);
      }
    } catch (const std::runtime_error&) {  // Boost gave up backtracking. Java would run for years.
      std::_Exit(
          print_uncaught({"java.util.regex.PatternSyntaxException",
                          fmt::format("\"{}\" backtracks too much. Simplify it.", expression),
                          {}}));
    }
    return std::nullopt;
  };
}

}  // namespace kafka
