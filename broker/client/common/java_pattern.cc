#include "broker/client/common/java_pattern.h"

#include <fmt/format.h>

#include "broker/client/common/console.h"
#include "protocol/result.h"

namespace kafka {

ToolResult<JavaPattern> JavaPattern::parse(std::string_view expression) {
  auto search = TRY(compile_java_regex(expression, true));
  return JavaPattern(std::move(search));
}

ToolResult<Separator> Separator::parse(std::string_view expression, std::string_view option) {
  constexpr std::string_view operators = "\\^$.|?*+()[{";
  Separator made;
  made.search_ = [literal = std::string(expression)](std::string_view text, size_t from) {
    const size_t at = text.find(literal, from);
    return at == std::string_view::npos ? std::nullopt
                                        : std::optional(std::pair(at, at + literal.size()));
  };
  if (expression.find_first_of(operators) == std::string_view::npos) {
    return made;
  }
  if (expression.find_first_not_of("^$.|?*+()[{") != std::string_view::npos) {
    made.search_ = TRY(compile_java_regex(expression, false));
    return made;
  }
  tool_log(Severity::Warning,
           fmt::format("{} is a regular expression. kraftlab's tools take {} as plain text; Apache "
                       "Kafka's need a backslash before each character.",
                       option, expression),
           "java.util.regex.Pattern");
  return made;
}

std::vector<std::string_view> Separator::split(std::string_view text) const {
  std::vector<std::string_view> pieces;
  size_t begin = 0;
  for (size_t from = 0; from < text.size();) {
    const auto match = search_(text, from);
    if (!match) {
      break;
    }
    if (match->second > 0) {  // an empty match at the start cuts nothing off
      pieces.push_back(text.substr(begin, match->first - begin));
      begin = match->second;
    }
    from = match->second + (match->first == match->second ? 1 : 0);
  }
  pieces.push_back(text.substr(begin));
  while (!text.empty() && !pieces.empty() && pieces.back().empty()) {
    pieces.pop_back();
  }
  return pieces;
}

}  // namespace kafka
