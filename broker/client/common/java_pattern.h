// JavaPattern: a regular expression from a tool's command line, with the meaning that it has in
// java.util.regex. Pure but for warnings.
//
// A broker matches with RE2, as Apache Kafka's does (base/pattern.h). A tool needs more: people
// write ^(?!__).* for "no internal topics". So Boost.Regex matches, which backtracks like Java.
// Where the two read the same text differently, the text is translated or refused.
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

// Finds the first match that starts at `from` or later, as begin and end.
using RegexSearch =
    std::function<std::optional<std::pair<size_t, size_t>>(std::string_view text, size_t from)>;

// With `whole`, only all of the text matches. Fails with a PatternSyntaxException.
[[nodiscard]] ToolResult<RegexSearch> compile_java_regex(std::string_view expression, bool whole);

class JavaPattern {
 public:
  [[nodiscard]] static ToolResult<JavaPattern> parse(std::string_view expression);

  // The text as a whole, not a part of it.
  [[nodiscard]] bool matches(std::string_view text) const { return search_(text, 0).has_value(); }

 private:
  explicit JavaPattern(RegexSearch search) : search_(std::move(search)) {}

  RegexSearch search_;
};

// A regular expression that cuts text into pieces. "|", "." or "**" cannot do that in Java; here
// they stand for themselves, with a warning that names `option`.
class Separator {
 public:
  [[nodiscard]] static ToolResult<Separator> parse(std::string_view expression,
                                                   std::string_view option);

  // Without the empty pieces at the end, like Java's split().
  [[nodiscard]] std::vector<std::string_view> split(std::string_view text) const;

 private:
  RegexSearch search_;
};

}  // namespace kafka
