#include "labs/cli/markdown.h"

#include <fmt/format.h>
#include <md4c.h>
#include <re2/re2.h>

#include <algorithm>
#include <functional>
#include <stdexcept>

#include "broker/base/text.h"
#include "labs/local/os/learner_file.h"
#include "labs/local/os/text_file.h"
#include "protocol/base64.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// Receives md4c's events. `detail` points to md4c's structure for that type.
class MarkdownReader {
 public:
  virtual ~MarkdownReader() = default;

  void read(const std::string& markdown, unsigned flags) {
    const MD_PARSER parser{
        .flags = MD_FLAG_TABLES | flags,
        .enter_block = forward<&MarkdownReader::block, true>,
        .leave_block = forward<&MarkdownReader::block, false>,
        .enter_span = forward<&MarkdownReader::span, true>,
        .leave_span = forward<&MarkdownReader::span, false>,
        .text = [](MD_TEXTTYPE type, const MD_CHAR* text, MD_SIZE size, void* reader) {
          static_cast<MarkdownReader*>(reader)->text(type, {text, size});
          return 0;
        }};
    if (md_parse(markdown.data(), static_cast<MD_SIZE>(markdown.size()), &parser, this) != 0) {
      throw std::runtime_error("md4c could not read the text");
    }
  }

 private:
  template <auto Method, bool Begins, class Type>
  static int forward(Type type, void* detail, void* reader) {
    (static_cast<MarkdownReader*>(reader)->*Method)(type, detail, Begins);
    return 0;
  }

  virtual void block(MD_BLOCKTYPE /*type*/, void* /*detail*/, bool /*begins*/) {}
  virtual void span(MD_SPANTYPE /*type*/, void* /*detail*/, bool /*begins*/) {}
  virtual void text(MD_TEXTTYPE /*type*/, std::string_view /*text*/) {}
};

class NumberedListReader : public MarkdownReader {
 public:
  explicit NumberedListReader(std::vector<std::string> headings) : headings_(std::move(headings)) {}

  [[nodiscard]] const std::vector<NumberedItem>& items() const { return items_; }

 private:
  static constexpr int in_document = 1;
  static constexpr int in_list = 2;

  void block(MD_BLOCKTYPE type, void* detail, bool begins) override {
    const int depth = begins ? depth_++ : --depth_;
    if (depth > in_list) {
      inner_block(type, detail, begins);
      return;
    }
    if (depth == in_document && begins) {  // a later list counts if it continues the numbers
      is_wanted_list_ =
          is_in_section_ && type == MD_BLOCK_OL &&
          (items_.empty() || static_cast<MD_BLOCK_OL_DETAIL*>(detail)->start == items_.size() + 1);
    } else if (depth == in_document && type == MD_BLOCK_H &&
               static_cast<MD_BLOCK_H_DETAIL*>(detail)->level <= 2) {
      is_in_section_ = std::ranges::count(headings_, text_) > 0;
    } else if (depth == in_list && !begins && is_wanted_list_) {
      item_.text = kafka::trim(text_);
      items_.push_back(item_);
    }
    text_.clear();
    item_ = {};
  }

  void inner_block(MD_BLOCKTYPE type, void* detail, bool begins) {
    text_ = std::string(kafka::trim(text_));
    const MD_ATTRIBUTE language =
        type == MD_BLOCK_CODE ? static_cast<MD_BLOCK_CODE_DETAIL*>(detail)->lang : MD_ATTRIBUTE{};
    is_in_example_ = begins && language.size > 0;
    if (is_in_example_) {
      item_.language.assign(language.text, language.size);
    }
    const char* around_code = begins ? " `" : "` ";
    text_ += type == MD_BLOCK_CODE && language.size == 0 ? around_code : " ";
  }

  void span(MD_SPANTYPE type, void* /*detail*/, bool begins) override {
    text_ += type == MD_SPAN_CODE ? "`" : "";
    if (type == MD_SPAN_STRONG && begins) {
      is_in_title_ = kafka::trim(text_).empty();
    } else if (type == MD_SPAN_STRONG && is_in_title_ &&
               (text_.ends_with('.') || text_.ends_with("।"))) {
      item_.title = kafka::trim(text_);
    }
  }

  void text(MD_TEXTTYPE type, std::string_view text) override {
    if (is_in_example_) {
      item_.example += text;
    } else if (type != MD_TEXT_HTML) {
      text_ += text == "\n" ? " " : text;
    }
  }

  std::vector<std::string> headings_;
  std::vector<NumberedItem> items_;
  NumberedItem item_;
  std::string text_;  // The text of the current heading or item.
  int depth_ = 0;
  bool is_in_section_ = false;
  bool is_wanted_list_ = false;
  bool is_in_title_ = false;
  bool is_in_example_ = false;
};

// Collects the paths of the diagrams. md4c reports no positions, but a path without escapes points
// into the text that it reads.
class DiagramReader : public MarkdownReader {
 public:
  explicit DiagramReader(std::string_view markdown) : markdown_(markdown) {}

  [[nodiscard]] const std::vector<std::string_view>& paths() const { return paths_; }

 private:
  void span(MD_SPANTYPE type, void* detail, bool begins) override {
    if (type != MD_SPAN_IMG || !begins) {
      return;
    }
    const MD_ATTRIBUTE& source = static_cast<MD_SPAN_IMG_DETAIL*>(detail)->src;
    const std::string_view path(source.text, source.size);
    if (path.ends_with(".svg") && !path.contains(':') &&
        std::less()(markdown_.begin(), path.begin()) && std::less()(path.end(), markdown_.end())) {
      paths_.push_back(path);
    }
  }

  std::string_view markdown_;
  std::vector<std::string_view> paths_;
};

// A lab's diagram may have a space or "&" in its path, which CommonMark wants escaped.
// The positions in the text stay the same.
std::string with_plain_paths(std::string markdown) {
  static const RE2 address(R"(\]\(([^\s)][^\n)]*\.svg)>?\))", RE2::Latin1);
  for (re2::StringPiece rest(markdown), path; RE2::FindAndConsume(&rest, address, &path);) {
    const auto first = markdown.begin() + (path.data() - markdown.data());
    std::replace_if(
        first, first + std::ssize(path), [](char c) { return c == ' ' || c == '&'; }, '_');
  }
  return markdown;
}

// Replaces each diagram's path with `address_of(path)`. An empty address leaves only the
// alternative text. An image by reference stays as it is.
std::string with_diagrams_at(const std::string& markdown,
                             const std::function<std::string(const std::string&)>& address_of) {
  const std::string plain = with_plain_paths(markdown);
  DiagramReader reader(plain);
  reader.read(plain, MD_FLAG_NOHTML);
  std::string result;
  size_t copied = 0;
  for (const std::string_view path : reader.paths()) {
    const auto at = static_cast<size_t>(path.data() - plain.data());
    const size_t open = markdown.find_last_not_of("< \n", at - 1);
    const size_t begin = markdown.rfind("![", open);
    if (markdown.at(open) != '(' || begin < copied) {
      continue;
    }
    const std::string words = markdown.substr(begin + 2, open - begin - 3);
    const std::string address = address_of(markdown.substr(at, path.size()));
    result += markdown.substr(copied, begin - copied);
    result += address.empty() ? words : fmt::format("![{}](<{}>)", words, address);
    copied = markdown.find(')', at + path.size()) + 1;
  }
  return result + markdown.substr(copied);
}

}  // namespace

std::vector<NumberedItem> numbered_items_under(const std::vector<std::string>& headings,
                                               const std::string& markdown) {
  NumberedListReader reader(headings);
  reader.read(markdown, MD_FLAG_NOHTMLSPANS);
  return reader.items();
}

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
    // After an error, a path is empty and a size is the largest number, so the checks below fail.
    std::error_code error;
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
