// TRY returns from the middle of what it stands in, so it stands for a whole: an initializer, the
// argument of a return, or a statement. Elsewhere a half-built expression would be left behind.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>
#include <string>
#include <string_view>

#include "protocol/result.h"
#include "tests/support/source_folder.h"

namespace kafka {
namespace {

namespace fs = std::filesystem;

Result<int> half_of(int number) {
  if (number % 2 != 0) {
    return fail(ErrorCode::InvalidRequest, "odd");
  }
  return number / 2;
}

Result<> check_even(int number) {
  TRY(half_of(number));
  return {};
}

Result<std::string> quarter_of(int number) {
  const int half = TRY(half_of(number));
  TRY(check_even(half));
  return std::to_string(half / 2);
}

TEST(Try, GivesTheValueOrReturnsTheError) {
  EXPECT_EQ(quarter_of(12), "3");
  EXPECT_EQ(quarter_of(7).error().message, "odd");
  EXPECT_EQ(quarter_of(6).error().message, "odd");
}

// The position behind the parenthesis that closes the one at `open`.
size_t end_of_call(std::string_view text, size_t open) {
  int depth = 0;
  for (size_t at = open; at < text.size(); ++at) {
    depth += text[at] == '(' ? 1 : text[at] == ')' ? -1 : 0;
    if (depth == 0) {
      return at + 1;
    }
  }
  return text.size();
}

// The first TRY that stands for a part of something; empty when there is none.
std::string misplaced_try(const std::string& source) {
  static const std::regex comments("//[^\n]*");
  static const std::regex whole_before(R"((^|[;{}:]|[^=!<>]=|\breturn)\s*$)");
  const std::string text = std::regex_replace(source, comments, "");
  for (size_t at = text.find("TRY("); at != std::string::npos; at = text.find("TRY(", at + 1)) {
    const std::string before = text.substr(at < 200 ? 0 : at - 200, std::min<size_t>(at, 200));
    const size_t end = end_of_call(text, at + 3);
    if (!std::regex_search(before, whole_before) || text.substr(end, 1) != ";") {
      return text.substr(at, end - at);
    }
  }
  return {};
}

TEST(Try, StandsForAWhole) {
  EXPECT_EQ(misplaced_try("  const auto a = TRY(f(1));\n  TRY(g());  // why\n  return TRY(h());"),
            "");
  EXPECT_EQ(misplaced_try("  use(TRY(f(1)), 2);"), "TRY(f(1))");
  EXPECT_EQ(misplaced_try("  const int a = TRY(f()) + 1;"), "TRY(f())");
  size_t files = 0;
  for (const char* room : {"protocol", "broker", "labs"}) {
    for (const auto& entry : fs::recursive_directory_iterator(source_folder() / room)) {
      const fs::path& path = entry.path();
      if ((path.extension() != ".h" && path.extension() != ".cc") ||
          path.filename() == "result.h") {
        continue;
      }
      std::ostringstream text;
      text << std::ifstream(path).rdbuf();
      EXPECT_EQ(misplaced_try(text.str()), "") << path.string();
      ++files;
    }
  }
  EXPECT_GT(files, 400u);
}

}  // namespace
}  // namespace kafka
