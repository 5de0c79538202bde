#include "broker/tools/common/topic_filter.h"

#include "broker/client/common/console.h"

namespace kafka {

ToolResult<TopicFilter> TopicFilter::parse(std::string_view text) {
  std::string expression;
  for (const char c : text) {
    if (c == ' ') {
      continue;
    }
    expression += c == ',' ? '|' : c;
  }
  const auto is_quote = [](char c) { return c == '"' || c == '\''; };
  while (!expression.empty() && is_quote(expression.front())) {
    expression.erase(0, 1);
  }
  while (!expression.empty() && is_quote(expression.back())) {
    expression.pop_back();
  }
  auto pattern = JavaPattern::parse(expression);
  if (!pattern) {
    tool_log(Severity::Error, pattern.error().message, "org.apache.kafka.tools.filter.TopicFilter");
    return tool_failure("java.lang.RuntimeException", std::string(text) + " is an invalid regex.");
  }
  return TopicFilter(std::move(*pattern));
}

bool TopicFilter::matches(const std::string& topic) const {
  return pattern_.matches(topic);
}

}  // namespace kafka
