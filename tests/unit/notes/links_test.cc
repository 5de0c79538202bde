// What the documents say about the tree is true: links lead to files, named symbols are in the file
// that is named, and every note can be found.
//
//   [text](../path)                   the file is there
//   `Symbol` in [text](../path)       ... and says Symbol (of `A::b` it is b that counts)
//   `broker/core/x.h`                 a path from the root: the file is there
//   `broker/core/x.h:Symbol`          ... and says Symbol
//
// tests/labs/manual_test.py checks anchors, and the documents that sources and messages name.
#include <gtest/gtest.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "tests/support/source_folder.h"

namespace {

namespace fs = std::filesystem;

const fs::path source_root = source_folder();
constexpr std::array room_folders = {"broker", "compose", "labs", "notes", "protocol", "tests"};

struct Document {
  fs::path path;
  std::string text;  // without code blocks; a line break counts as a space
};

std::string read(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

bool is_code(const std::string& line, bool& fenced) {
  // A fence inside a list's item is indented by up to three spaces.
  if (const size_t indent = line.find("```"); indent <= 3 && indent == line.find_first_not_of(' ')) {
    fenced = !fenced;
    return true;
  }
  return fenced || line.starts_with("    ");
}

std::string prose_of(const fs::path& path) {
  std::ifstream in(path);
  std::string prose;
  bool fenced = false;
  for (std::string line; std::getline(in, line);) {
    if (!is_code(line, fenced)) {
      const size_t begin = line.find_first_not_of(' ');
      prose += begin == std::string::npos ? "" : line.substr(begin);
      prose += ' ';
    }
  }
  return prose;
}

std::vector<Document> documents() {
  std::vector<Document> found;
  for (const char* name : {"README.md", "CHANGELOG.md"}) {
    found.push_back({source_root / name, prose_of(source_root / name)});
  }
  for (const char* room : room_folders) {
    for (const auto& entry : fs::recursive_directory_iterator(source_root / room)) {
      if (entry.path().extension() == ".md") {
        found.push_back({entry.path(), prose_of(entry.path())});
      }
    }
  }
  return found;
}

void for_each_match(const std::string& text, const std::regex& pattern,
                    const std::function<void(const std::smatch&)>& visit) {
  for (std::sregex_iterator match(text.begin(), text.end(), pattern), end; match != end; ++match) {
    visit(*match);
  }
}

// A link's target as a path, or nothing if it leaves the project.
fs::path target_of(const Document& document, std::string link) {
  if (link.find("://") != std::string::npos || link.starts_with('#')) {
    return {};
  }
  return document.path.parent_path() / link.substr(0, link.find('#'));
}

bool says(const fs::path& file, const std::string& symbol) {
  const size_t scope = symbol.rfind("::");
  const std::string name = scope == std::string::npos ? symbol : symbol.substr(scope + 2);
  return std::regex_search(read(file), std::regex("\\b" + name + "\\b"));
}

TEST(Documents, EveryLinkLeadsToAFile) {
  const std::regex link(R"(\]\(([^()\s]+)\))");
  size_t links = 0;
  for (const Document& document : documents()) {
    for_each_match(document.text, link, [&](const std::smatch& match) {
      const fs::path target = target_of(document, match[1]);
      links += !target.empty();
      EXPECT_TRUE(target.empty() || fs::exists(target))
          << document.path << " links to " << match[1];
    });
  }
  EXPECT_GT(links, 200u);
}

TEST(Documents, EverySymbolIsInTheFileThatIsNamed) {
  const std::regex mention(R"(`([A-Za-z_][\w:]*)` in \[[^\]]*\]\(([^()\s]+)\))");
  size_t symbols = 0;
  for (const Document& document : documents()) {
    for_each_match(document.text, mention, [&](const std::smatch& match) {
      const fs::path target = target_of(document, match[2]);
      if (!target.empty() && fs::is_regular_file(target)) {
        ++symbols;
        EXPECT_TRUE(says(target, match[1]))
            << document.path << ": no " << match[1] << " in " << match[2];
      }
    });
  }
  EXPECT_GT(symbols, 50u);
}

TEST(Documents, EveryPathFromTheRootIsThere) {
  const std::regex path(
      R"(`((?:broker|compose|labs|notes|protocol|tests)/[\w./-]*\.(?:cc|h|md|py|txt|yml))(?::(\w[\w:]*))?`)");
  const std::regex placeholder(R"(NN|name)");  // a pattern for names, not a name
  for (const Document& document : documents()) {
    for_each_match(document.text, path, [&](const std::smatch& match) {
      const std::string file = match[1];
      if (std::regex_search(file, placeholder)) {
        return;
      }
      ASSERT_TRUE(fs::exists(source_root / file)) << document.path << " names " << file;
      EXPECT_TRUE(!match[2].matched || says(source_root / file, match[2]))
          << document.path << ": no " << match[2] << " in " << file;
    });
  }
}

TEST(Documents, EveryDifferenceHasItsReasonAndItsTest) {
  std::stringstream section;
  for (const char* name : {"manual/compatibility.md", "contributing/differences.md"}) {
    const std::string page = read(source_root / "notes" / name);
    const size_t begin = page.find("\n## Differences");
    section << page.substr(begin, page.find("\n## ", begin + 1) - begin);
  }
  const std::regex explained(R"(.* \| [^ |][^|]* \| [^|]*\]\(\.\./\.\./tests/[^|]* \|)");
  size_t rows = 0;
  for (std::string line; std::getline(section, line);) {
    if (line.starts_with("| ") && !line.starts_with("| ---") && !line.ends_with("| test |")) {
      ++rows;
      EXPECT_TRUE(std::regex_match(line, explained)) << line;
    }
  }
  EXPECT_GT(rows, 60u);
}

TEST(Notes, AllAreInTheIndex) {
  const std::string index = read(source_root / "notes/README.md");
  for (const auto& entry : fs::directory_iterator(source_root / "notes")) {
    const std::string name = entry.path().filename().string();
    const bool translated = entry.path().stem().has_extension();  // README.ru.md
    if (entry.path().extension() == ".md" && name != "README.md" && !translated) {
      EXPECT_NE(index.find("](" + name + ")"), std::string::npos) << name;
    }
  }
}

}  // namespace
