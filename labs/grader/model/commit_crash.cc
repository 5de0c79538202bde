#include "labs/grader/model/commit_crash.h"

#include <fmt/format.h>

#include <charconv>
#include <string_view>

namespace kraftlab {
namespace {

constexpr std::string_view crash_deed_start = "crash program ";
constexpr std::string_view crash_deed_middle = " its database commit to ";

}  // namespace

std::string crash_deed(const CommitCrash& crash) {
  return fmt::format("{}{}: {}{}{}", crash_deed_start, crash.program,
                     crash.is_after ? "after" : "before", crash_deed_middle, crash.tables);
}

std::vector<CommitCrash> commit_crashes(const History& history) {
  std::vector<CommitCrash> crashes;
  for (const Deed& deed : history.deeds) {
    const std::string& text = deed.text;
    if (!text.starts_with(crash_deed_start) || !text.contains(crash_deed_middle)) {
      continue;
    }
    const size_t middle = text.find(crash_deed_middle);
    CommitCrash& crash = crashes.emplace_back();
    std::from_chars(text.data() + crash_deed_start.size(), text.data() + text.size(),
                    crash.program);
    crash.is_after = text.substr(0, middle).ends_with("after");
    crash.tables = text.substr(middle + crash_deed_middle.size());
  }
  return crashes;
}

}  // namespace kraftlab
