// TopicFilter: which topics a tool's --topic or --include means.
//
// Kafka takes a list of regular expressions: blanks go, a comma separates alternatives, quotes
// around the whole are dropped. A name must match as a whole.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "broker/client/common/java_pattern.h"
#include "broker/client/common/tool_error.h"

namespace kafka {

class TopicFilter {
 public:
  // "<text> is an invalid regex."
  [[nodiscard]] static ToolResult<TopicFilter> parse(std::string_view text);

  [[nodiscard]] bool matches(const std::string& topic) const;

 private:
  explicit TopicFilter(JavaPattern pattern) : pattern_(std::move(pattern)) {}

  JavaPattern pattern_;
};

}  // namespace kafka
