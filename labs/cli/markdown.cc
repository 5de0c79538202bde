#include "labs/cli/markdown.h"

#include <re2/re2.h>

#include <functional>

#include "labs/local/os/learner_file.h"
#include "labs/local/os/text_file.h"
#include "protocol/base64.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// An empty address leaves only the alternative text. Examples in backticks stay as they are.
std::string with_diagrams_at(const std::string& markdown,
                             const std::function<std::string(const std::string&)>& address_of) {
  static const RE2 next(R"((?s)(.*?)(?:(```.*?```|`[^`]*`)|!\[([^\]]*)\]\(([^):]+\.svg)\)))",
                        RE2::Latin1);
  re2::StringPiece rest(markdown);
  std::string result;
  for (std::string before, code, words, path;
       RE2::Consume(&rest, next, &before, &code, &words, &path);) {
    const std::string address = path.empty() ? "" : address_of(path);
    result += before + code + (address.empty() ? words : "![" + words + "](<" + address + ">)");
  }
  return result.append(rest.data(), rest.size());
}

}  // namespace

std::string read_markdown(const fs::path& file) {
  const auto text = learner_text(file);
  return text ? *text : text.error().message + "\n";
}

std::string without_diagrams(const std::string& markdown) {
  return with_diagrams_at(markdown, [](const std::string&) { return std::string(); });
}

std::string with_linked_diagrams(const std::string& markdown, const fs::path& origin) {
  return with_diagrams_at(markdown,
                          [&](const std::string& path) { return (origin / path).string(); });
}

std::string with_embedded_diagrams(const std::string& markdown, const Places& places,
                                   const fs::path& folder) {
  return with_diagrams_at(markdown, [&](const std::string& path) -> std::string {
    constexpr uintmax_t diagram_bytes_max = 256U << 10U;
    std::error_code error;  // then a path is empty, and a size is the largest number
    const fs::path file = fs::canonical(folder / path, error);
    const auto is_in = [&](const fs::path& allowed) {
      const std::string root = fs::canonical(allowed, error);
      return !root.empty() && file.string().starts_with(root + "/");
    };
    const bool is_allowed = is_in(folder) || is_in(places.root / "notes") || is_in(places.labs()) ||
                            is_in(places.own_labs());
    if (!is_allowed || file.extension() != ".svg" ||
        fs::file_size(file, error) > diagram_bytes_max) {
      return "";
    }
    const std::string svg = read_file(file);
    return "data:image/svg+xml;base64," +
           kafka::to_base64({reinterpret_cast<const uint8_t*>(svg.data()), svg.size()});
  });
}

}  // namespace kraftlab
