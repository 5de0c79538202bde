// What the program of the first tools has in place of the rest.
#include "broker/tools/common/java_pattern.h"
#include "broker/tools/console/offsets_formatter.h"
#include "broker/tools/tools.h"

namespace kafka {

std::span<const Tool> more_tools() {
  return {};
}

ToolResult<> format_committed_offset(const ConsumedRecord&, std::string&) {
  return tool_failure("java.lang.ClassNotFoundException",
                      "This formatter is not built yet: `./lab build` builds what is missing.");
}

ToolResult<> format_group_metadata(const ConsumedRecord& record, std::string& out) {
  return format_committed_offset(record, out);
}

ToolResult<> format_transaction_state(const ConsumedRecord& record, std::string& out) {
  return format_committed_offset(record, out);
}

ToolResult<RegexSearch> compile_java_regex(std::string_view, bool) {
  return tool_failure("java.lang.ClassNotFoundException",
                      "Patterns are not built yet: `./lab build` builds what is missing.");
}

}  // namespace kafka
