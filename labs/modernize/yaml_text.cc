#include "labs/modernize/yaml_text.h"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <array>
#include <map>
#include <sstream>

namespace kraftlab {
namespace {

constexpr int nesting_max = 64;  // deeper is a node that holds itself
constexpr std::array read_otherwise = {"",   "~",  "null", "true", "false", "yes",
                                       "no", "on", "off",  "Null", "True",  "False"};

// The comments of a file by line: those that have a line of their own, and those behind something.
struct Comments {
  std::map<int, std::string> own;
  std::map<int, std::string> beside;
  std::map<int, bool> blank;
};

// Where a comment begins in a line: a # after a blank, outside quotes.
size_t comment_in(std::string_view line) {
  char open = 0;
  for (size_t i = 0; i < line.size(); ++i) {
    if (open != 0) {
      open = line[i] == open ? char{0} : open;
    } else if (line[i] == '#' && (i == 0 || line[i - 1] == ' ' || line[i - 1] == '\t')) {
      return i;
    } else if ((line[i] == '"' || line[i] == '\'') &&
               (i == 0 || !std::isalnum(static_cast<unsigned char>(line[i - 1])))) {
      open = line[i];
    }
  }
  return std::string_view::npos;
}

Comments comments_in(std::string_view text) {
  Comments comments;
  std::istringstream lines{std::string(text)};
  int number = 0;
  for (std::string line; std::getline(lines, line); ++number) {
    const size_t begin = comment_in(line);
    const size_t first = line.find_first_not_of(" \t\r");
    if (first == std::string::npos) {
      comments.blank[number] = true;
    } else if (begin != std::string::npos) {
      std::string words = line.substr(begin + 1);
      words.erase(0, words.find_first_not_of(' '));
      (begin == first ? comments.own : comments.beside)[number] = words;
    }
  }
  return comments;
}

class TreeReader {
 public:
  explicit TreeReader(std::string_view text) : comments_(comments_in(text)) {}

  YamlNode read(const YAML::Node& node, std::string key, int line, int depth = 0) {
    if (depth > nesting_max) {
      throw YAML::Exception(node.Mark(), "this node contains itself");
    }
    YamlNode made{.key = std::move(key), .text = {}, .line = line};
    take_comments(made);
    if (node.IsMap()) {
      made.kind = YamlNode::Kind::Map;
      read_entries(node, made, depth);
    } else if (node.IsSequence()) {
      made.kind = YamlNode::Kind::List;
      for (const YAML::Node& item : node) {
        made.children.push_back(read(item, "", item.Mark().line, depth + 1));
      }
    } else if (node.IsScalar()) {
      made.text = node.Scalar();
      made.quoted = node.Tag() == "!";
    }
    return made;
  }

 private:
  // Each comment once, and in order: what an alias borrows was printed where it was written.
  void take_comments(YamlNode& node) {
    if (node.line < next_) {
      return;
    }
    for (; next_ < node.line; ++next_) {
      if (comments_.own.contains(next_)) {
        node.above.push_back(comments_.own[next_]);
      } else if (comments_.blank.contains(next_) && node.above.empty()) {
        node.above.emplace_back();  // printed as a blank line
      }
    }
    if (comments_.beside.contains(node.line)) {
      node.beside = comments_.beside[node.line];
      comments_.beside.erase(node.line);
    }
  }

  void read_entries(const YAML::Node& map, YamlNode& into, int depth) {
    std::vector<YAML::Node> borrowed;
    for (const auto& entry : map) {
      if (entry.first.Scalar() == "<<") {
        borrowed.push_back(entry.second);
      } else {
        into.children.push_back(
            read(entry.second, entry.first.Scalar(), entry.first.Mark().line, depth + 1));
      }
    }
    for (const YAML::Node& source : borrowed) {
      const std::vector<YAML::Node> maps =
          source.IsSequence() ? std::vector<YAML::Node>(source.begin(), source.end())
                              : std::vector<YAML::Node>{source};
      for (const YAML::Node& each : maps) {
        YamlNode more = read(each, "", -1, depth + 1);
        for (YamlNode& child : more.children) {
          if (into.find(child.key) == nullptr) {
            into.children.push_back(std::move(child));
          }
        }
      }
    }
  }

  Comments comments_;
  int next_ = 0;
};

bool is_plain(const std::string& text) {
  constexpr std::string_view first = "!&*?|>@`%'\"#{}[],-:= ";
  return std::ranges::find(read_otherwise, text) == read_otherwise.end() &&
         !first.contains(text[0]) && text.find(": ") == std::string::npos &&
         text.find(" #") == std::string::npos && text.find('\n') == std::string::npos &&
         !text.ends_with(':') && !text.ends_with(' ');
}

std::string in_quotes(const std::string& text) {
  std::string quoted = "\"";
  for (const char c : text) {
    quoted += c == '\n'               ? "\\n"
              : c == '\t'             ? "\\t"
              : c == '"' || c == '\\' ? std::string{'\\', c}
                                      : std::string{c};
  }
  return quoted + "\"";
}

class TreePrinter {
 public:
  std::string print(const YamlNode& document) {
    for (const YamlNode& child : document.children) {
      print_entry(child, 0, false);
    }
    return out_;
  }

 private:
  void print_comments(const YamlNode& node, size_t indent) {
    for (const std::string& line : node.above) {
      out_ += line.empty() ? "\n" : fmt::format("{:{}}# {}\n", "", indent, line);
    }
  }
  void end_line(const YamlNode& node) {
    out_ += node.beside.empty() ? "\n" : fmt::format("  # {}\n", node.beside);
  }

  // `in_item`: it is the first entry of a list's item, behind the dash.
  void print_entry(const YamlNode& node, size_t indent, bool in_item) {
    if (!in_item) {
      print_comments(node, indent);
      out_ += std::string(indent, ' ');
    }
    out_ += node.key + ":";
    print_value(node, indent);
  }

  void print_value(const YamlNode& node, size_t indent) {
    if (node.kind == YamlNode::Kind::Text) {
      print_text(node, indent);
      return;
    }
    if (node.children.empty()) {
      out_ += node.kind == YamlNode::Kind::Map ? " {}" : " []";
      end_line(node);
      return;
    }
    end_line(node);
    for (const YamlNode& child : node.children) {
      node.kind == YamlNode::Kind::Map ? print_entry(child, indent + 2, false)
                                       : print_item(child, indent + 2);
    }
  }

  void print_item(const YamlNode& item, size_t indent) {
    print_comments(item, indent);
    out_ += std::string(indent, ' ') + "-";
    if (item.kind != YamlNode::Kind::Map || item.children.empty()) {
      print_value(item, indent);
      return;
    }
    out_ += " ";
    for (const YamlNode& child : item.children) {
      print_entry(child, indent + 2, &child == &item.children.front());
    }
  }

  void print_text(const YamlNode& node, size_t indent) {
    if (node.text.find('\n') != std::string::npos) {
      out_ += node.text.ends_with('\n') ? " |" : " |-";
      end_line(node);
      std::istringstream lines(node.text);
      for (std::string line; std::getline(lines, line);) {
        out_ += line.empty() ? "\n" : std::string(indent + 2, ' ') + line + "\n";
      }
      return;
    }
    const bool is_empty = node.text.empty() && !node.quoted;
    const std::string text = node.quoted || !is_plain(node.text) ? in_quotes(node.text) : node.text;
    out_ += is_empty ? "" : " " + text;
    end_line(node);
  }

  std::string out_;
};

}  // namespace

YamlNode* YamlNode::find(std::string_view name) {
  const auto found = std::ranges::find(children, name, &YamlNode::key);
  return found == children.end() ? nullptr : &*found;
}

std::string YamlNode::value_of(std::string_view name) const {
  const auto found = std::ranges::find(children, name, &YamlNode::key);
  return found == children.end() ? "" : found->text;
}

void YamlNode::remove(std::string_view name) {
  std::erase_if(children, [&](const YamlNode& child) { return child.key == name; });
}

YamlNode& YamlNode::at(std::string_view name, Kind wanted) {
  if (YamlNode* found = find(name); found != nullptr) {
    return *found;
  }
  children.push_back({.kind = wanted, .key = std::string(name), .text = {}});
  return children.back();
}

YamlNode yaml_text(std::string key, std::string text, std::string beside) {
  return {.key = std::move(key), .text = std::move(text), .beside = std::move(beside)};
}

Result<YamlNode> read_yaml(std::string_view text) {
  try {
    const YAML::Node document = YAML::Load(std::string(text));
    return TreeReader(text).read(document, "", -1);
  } catch (const YAML::Exception& problem) {
    return kafka::fail(
        kafka::ErrorCode::InvalidConfig,
        fmt::format("line {}: this is not YAML: {}", problem.mark.line + 1, problem.msg));
  }
}

std::string print_yaml(const YamlNode& document) {
  return TreePrinter().print(document);
}

}  // namespace kraftlab
