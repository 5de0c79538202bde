#include "labs/cli/modernize/yaml_text.h"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "labs/cli/modernize/text_changes.h"

namespace kraftlab {
namespace {

constexpr size_t nesting_max = 64;
constexpr size_t nodes_max = 100'000;  // with each alias counted as a copy
constexpr std::string_view yaml_blanks = " \t\r\n";

size_t closing_quote(std::string_view source, size_t begin) {
  const char quote = source[begin];
  size_t at = begin + 1;
  while (at < source.size()) {
    const bool is_escape = quote == '"' ? source[at] == '\\' : source.substr(at, 2) == "''";
    if (!is_escape && source[at] == quote) {
      break;
    }
    at += is_escape ? 2 : 1;
  }
  return std::min(at, source.size() - 1);
}

class TreeBuilder : public YAML::EventHandler {
 public:
  explicit TreeBuilder(std::string_view source) : source_(source) {}

  std::unique_ptr<YamlNode> take() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark& /*mark*/) override {
    for (skip_blanks(); rest().starts_with('%'); skip_blanks()) {
      at_ = line_end(source_, at_);
    }
    at_ += rest().starts_with("---") ? 3 : 0;
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    YamlNode& node = begin_entry(mark, YamlNode::Kind::Null);
    node.begin = at_;
    skip_properties(" \t");
    const std::string_view word = rest().substr(0, rest().find_first_of(" \t\r\n,]}"));
    const bool is_written = word == "~" || word == "null" || word == "Null" || word == "NULL";
    at_ = is_written ? at_ + word.size() : node.begin;
    finish(node, anchor, nodes_ - 1);
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    YamlNode& node = begin_node(mark, YamlNode::Kind::Alias);
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) {
      throw YAML::Exception(mark, "this node contains itself");
    }
    node.target = found->second.node;
    nodes_ += found->second.nodes;
    skip_word();
    finish(node, YAML::NullAnchor, nodes_);
  }

  void OnScalar(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                const std::string& value) override {
    YamlNode& node = begin_node(mark, YamlNode::Kind::Text);
    node.text = value;
    if (rest().starts_with('"') || rest().starts_with('\'')) {
      at_ = closing_quote(source_, at_) + 1;
    } else if (!value.empty()) {
      at_ = places_of(node, source_).back().second;
    } else if (rest().starts_with('|') || rest().starts_with('>')) {
      skip_word();
    }
    finish(node, anchor, nodes_ - 1);
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value style) override {
    open(begin_node(mark, YamlNode::Kind::List), anchor, style, '[');
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value style) override {
    open(begin_node(mark, YamlNode::Kind::Map), anchor, style, '{');
  }
  void OnMapEnd() override { close(); }

 private:
  struct Open {
    YamlNode* node;
    YAML::anchor_t anchor;
    size_t nodes_before;
    std::unique_ptr<YamlNode> key;  // it waits for its value
  };
  struct Anchor {
    const YamlNode* node;
    size_t nodes;
  };

  std::string_view rest() const { return source_.substr(std::min(at_, source_.size())); }
  void skip(std::string_view characters) {
    at_ = std::min(source_.find_first_not_of(characters, at_), source_.size());
  }
  void skip_word() { at_ = std::min(source_.find_first_of(" \t\r\n,]}", at_), source_.size()); }
  void skip_blanks() {
    for (skip(yaml_blanks); rest().starts_with('#'); skip(yaml_blanks)) {
      at_ = line_end(source_, at_);
    }
  }
  void skip_comma() {
    skip_blanks();
    at_ += rest().starts_with(',') ? 1 : 0;
    skip_blanks();
  }
  // &anchor and !tag
  void skip_properties(std::string_view blanks) {
    for (skip(blanks); rest().starts_with('&') || rest().starts_with('!'); skip(blanks)) {
      skip_word();
    }
  }

  YamlNode& begin_entry(const YAML::Mark& mark, YamlNode::Kind kind) {
    mark_ = mark;
    if (++nodes_ > nodes_max || open_.size() > nesting_max) {
      throw YAML::Exception(
          mark, fmt::format("there are more than {} values or {} levels", nodes_max, nesting_max));
    }
    auto made = std::make_unique<YamlNode>();
    YamlNode& node = *made;
    node.kind = kind;
    if (open_.empty()) {
      root_ = std::move(made);
      return node;
    }
    Open& outer = open_.back();
    node.parent = outer.node;
    if (outer.key != nullptr) {
      node.key = outer.key->value().text;
      node.entry = outer.key->entry;
      node.key_end = outer.key->end;
      outer.key.reset();
      skip(" \t");
      at_ += rest().starts_with(':') ? 1 : 0;
    } else {
      skip_comma();
      node.entry = at_;
      if (rest().starts_with("? ")) {
        throw YAML::Exception(mark, "a key is written with '?'; write it as key: value");
      }
      if (outer.node->kind == YamlNode::Kind::Map) {
        if (kind == YamlNode::Kind::Map || kind == YamlNode::Kind::List) {
          throw YAML::Exception(mark, "a key must be a text; is this file a template?");
        }
        outer.key = std::move(made);
        return node;
      }
      at_ += outer.node->is_flow ? 0 : 1;  // the dash
    }
    outer.node->children.push_back(std::move(made));
    return node;
  }

  YamlNode& begin_node(const YAML::Mark& mark, YamlNode::Kind kind) {
    YamlNode& node = begin_entry(mark, kind);
    for (skip_blanks(); rest().starts_with('&') || rest().starts_with('!'); skip_blanks()) {
      skip_word();
    }
    node.begin = at_;
    return node;
  }

  void finish(YamlNode& node, YAML::anchor_t anchor, size_t nodes_before) {
    node.end = std::min(at_, source_.size());
    if (anchor != YAML::NullAnchor) {
      if (!open_.empty() && open_.back().key != nullptr) {
        throw YAML::Exception(mark_, "a key has an anchor; put the anchor on a value");
      }
      anchors_[anchor] = {&node, nodes_ - nodes_before};
    }
  }

  void open(YamlNode& node, YAML::anchor_t anchor, YAML::EmitterStyle::value style, char bracket) {
    node.is_flow = style == YAML::EmitterStyle::Flow && rest().starts_with(bracket);
    at_ += node.is_flow ? 1 : 0;
    open_.push_back({&node, anchor, nodes_ - 1, nullptr});
  }

  void close() {
    const Open last = std::move(open_.back());
    open_.pop_back();
    if (last.node->is_flow) {
      skip_comma();
      ++at_;
    }
    finish(*last.node, last.anchor, last.nodes_before);
  }

  std::string_view source_;
  size_t at_ = 0;
  YAML::Mark mark_;
  size_t nodes_ = 0;
  std::unique_ptr<YamlNode> root_ = std::make_unique<YamlNode>();
  std::vector<Open> open_;
  std::map<YAML::anchor_t, Anchor> anchors_;
};

}  // namespace

std::vector<const YamlNode*> YamlNode::entries() const {
  std::vector<const YamlNode*> all;
  std::vector<const YamlNode*> merged;
  for (const auto& child : value().children) {
    if (child->key != "<<") {
      all.push_back(child.get());
    } else if (child->value().kind == Kind::List) {
      std::ranges::copy(child->entries(), std::back_inserter(merged));
    } else {
      merged.push_back(child.get());
    }
  }
  for (const YamlNode* map : merged) {
    for (const YamlNode* each : map->entries()) {
      if (std::ranges::find(all, each->key, &YamlNode::key) == all.end()) {
        all.push_back(each);
      }
    }
  }
  return all;
}

const YamlNode* YamlNode::find(std::string_view name) const {
  const YamlNode* found = nullptr;
  for (const YamlNode* each : entries()) {
    found = each->key == name ? &each->value() : found;
  }
  return found;
}

std::string YamlNode::text_of(std::string_view name) const {
  const YamlNode* found = find(name);
  return found == nullptr ? "" : found->text;
}

std::vector<std::string> YamlNode::texts() const {
  if (value().kind == Kind::Text) {
    return {value().text};
  }
  std::vector<std::string> all;
  for (const YamlNode* each : entries()) {
    std::ranges::move(each->texts(), std::back_inserter(all));
  }
  return all;
}

bool YamlNode::contains(const YamlNode& other) const {
  return this == &other || (other.parent != nullptr && contains(*other.parent));
}

bool has_several_documents(std::string_view text) {
  try {
    return std::ranges::count(YAML::LoadAll(std::string(text)), false, &YAML::Node::IsNull) > 1;
  } catch (const YAML::Exception&) {
    return true;  // the first one was read
  }
}

Result<std::unique_ptr<YamlNode>> read_yaml(std::string_view text) {
  try {
    std::istringstream stream{std::string(text)};
    TreeBuilder builder(text);
    YAML::Parser(stream).HandleNextDocument(builder);
    return builder.take();
  } catch (const YAML::Exception& error) {
    return kafka::fail(
        kafka::ErrorCode::InvalidRequest,
        fmt::format("line {} cannot be read as YAML: {}", error.mark.line + 1, error.msg));
  }
}

std::vector<std::pair<size_t, size_t>> places_of(const YamlNode& node, std::string_view source) {
  const char style = node.begin < source.size() ? source[node.begin] : ' ';
  size_t at = node.begin + (style == '"' || style == '\'' ? 1 : 0);
  at = style == '|' || style == '>' ? line_end(source, at) : at;
  const auto blank_size = [&]() -> size_t {
    const bool is_escape = style == '"' && source[at] == '\\' && at + 1 < source.size();
    if (is_escape && std::string_view("nrt \r\n").contains(source[at + 1])) {
      return 2;
    }
    return yaml_blanks.contains(source[at]) ? 1 : 0;
  };
  std::vector<std::pair<size_t, size_t>> places;
  for (const char c : node.text) {
    if (yaml_blanks.contains(c)) {
      places.emplace_back(at, at);
      continue;
    }
    while (at < source.size() && blank_size() > 0) {
      at += blank_size();
    }
    const bool is_pair =
        (style == '"' && source.substr(at).starts_with('\\')) || (style == '\'' && c == '\'');
    places.emplace_back(at, std::min(at + (is_pair ? 2 : 1), source.size()));
    at = places.back().second;
  }
  return places;
}

}  // namespace kraftlab
