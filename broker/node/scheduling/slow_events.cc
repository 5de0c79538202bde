#include "broker/node/scheduling/slow_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "broker/base/text.h"
#include "protocol/api_keys.h"

namespace kafka {

namespace {

// "void kafka::Storage::flush()" is the timer that was set there.
std::string words_for(std::string_view work) {
  const size_t end = work.find('(');
  if (end == std::string_view::npos) {
    return std::string(work);
  }
  const std::string_view name = work.substr(0, end);
  const size_t space = name.rfind(' ');
  return fmt::format("a timer of {}", space == name.npos ? name : name.substr(space + 1));
}

}  // namespace

std::optional<std::string> SlowEvents::describe(int64_t took_ms, int64_t now_ms) {
  if (now_ms < next_line_ms_) {
    ++unnamed_;
    return std::nullopt;
  }
  std::vector<std::string> causes;
  std::vector<std::string_view> names;
  for (const ApiInfo& api : api_table) {
    if (apis_.test(static_cast<size_t>(api.key))) {
      names.push_back(api.name);
    }
  }
  if (!names.empty()) {
    const std::string client = client_name_(connection_id_);
    causes.push_back(fmt::format("{} from {}", join_with(", ", names),
                                 client.empty() ? "a client that has left" : client));
  }
  for (size_t i = 0; i < std::min(works_noted_, works_.size()); ++i) {
    causes.push_back(words_for(works_[i]));
  }
  std::string line =
      fmt::format("All clients waited {} ms for {}", took_ms,
                  causes.empty() ? "work without a name" : join_with(" and ", causes));
  if (unnamed_ > 0) {
    line += fmt::format("; {} more such waits since the last message", unnamed_);
  }
  unnamed_ = 0;
  next_line_ms_ = now_ms + between_lines_ms;
  return line;
}

}  // namespace kafka
