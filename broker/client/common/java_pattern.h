// JavaPattern: a regular expression from a tool's command line, with the meaning that it has in
// java.util.regex. It does no I/O except for printing warnings.
//
// A broker matches with RE2, as Apache Kafka's does (base/pattern.h). A tool also needs lookahead,
// because people write ^(?!__).* for "no internal topics". So tools use Boost.Regex, which
// backtracks like Java. Syntax that Boost and Java read differently is translated or refused.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/client/common/tool_error.h"

namespace kafka {

// Finds the first match that starts at `from` or later, and returns its begin and end positions.
using RegexSearch =
    std::function<std::optional<std::pair<size_t, size_t>>(std::string_view text, size_t from)>;

// Compiles an expression, or fails with a PatternSyntaxException. With `whole`, a match must cover
// the entire text.
[[nodiscard]] ToolResult<RegexSearch> compile_java_regex(std::string_view expression, bool whole);

class JavaPattern {
 public:
  [[nodiscard]] static ToolResult<JavaPattern> parse(std::string_view expression);

  // Whether the entire text matches the pattern.
  [[nodiscard]] bool matches(std::string_view text) const { return search_(text, 0).has_value(); }

 private:
  explicit JavaPattern(RegexSearch search) : search_(std::move(search)) {}

  RegexSearch search_;
};

// Separator: a regular expression that splits text. Java cannot split at "|", "." or "**". Here
// they are taken literally, with a warning that names `option`.
class Separator {
 public:
  [[nodiscard]] static ToolResult<Separator> parse(std::string_view expression,
                                                   std::string_view option);

  // Splits the text and drops empty pieces at the end, like Java's split().
  [[nodiscard]] std::vector<std::string_view> split(std::string_view text) const;

 private:
  RegexSearch search_;
};

}  // namespace kafka
