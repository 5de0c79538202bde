#include "labs/cli/modernize/yaml_edits.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <ranges>

#include "broker/base/text.h"

namespace kraftlab {
namespace {

std::string escaped_in(char style, std::string_view text) {
  std::string made;
  for (const char c : text) {
    if (style == '"' && (c == '\n' || c == '\t' || c == '\r')) {
      made += c == '\n' ? "\\n" : (c == '\t' ? "\\t" : "\\r");
    } else if (style == '"' && (c == '"' || c == '\\')) {
      made += {'\\', c};
    } else {
      made.append(style == '\'' && c == '\'' ? 2 : 1, c);
    }
  }
  return made;
}

std::string in_double_quotes(std::string_view text) {
  return '"' + escaped_in('"', text) + '"';
}

bool is_yaml_keyword(std::string_view text) {
  constexpr std::array read_otherwise = {"null", "true", "false", "yes", "no",
                                         "on",   "off",  "y",     "n"};
  std::string lower(text);
  std::ranges::transform(lower, lower.begin(), [](unsigned char c) { return std::tolower(c); });
  return std::ranges::find(read_otherwise, lower) != read_otherwise.end();
}

// Whether every YAML parser reads the text without quotes as the same text or the same number.
bool is_plain(std::string_view text, bool in_flow) {
  if (text.empty() || is_yaml_keyword(text)) {
    return false;
  }
  if (std::isdigit(static_cast<unsigned char>(text[0])) != 0 && !text.contains('@')) {
    return text.find_first_not_of("0123456789") == std::string_view::npos &&
           (text[0] != '0' || text.size() == 1);
  }
  const std::string_view allowed = in_flow ? "_-./" : "_-./:,@=${}";
  return !text.ends_with(':') && !std::string_view("-.:,@={}").contains(text[0]) &&
         std::ranges::all_of(text, [&](char c) {
           return std::isalnum(static_cast<unsigned char>(c)) != 0 || allowed.contains(c);
         });
}

std::string scalar(std::string_view text, bool in_flow) {
  return is_plain(text, in_flow) ? std::string(text) : in_double_quotes(text);
}

std::string written(const YamlValue& value, bool in_flow) {
  if (const auto* text = std::get_if<std::string>(&value)) {
    return scalar(*text, in_flow);
  }
  return canonical(value);
}

bool is_in_flow(const YamlNode& node) {
  return node.parent != nullptr && (node.parent->is_flow || is_in_flow(*node.parent));
}

}  // namespace

std::string canonical(const YamlValue& value) {
  if (const auto* words = std::get_if<Words>(&value)) {
    Words quoted;
    std::ranges::transform(*words, std::back_inserter(quoted), in_double_quotes);
    return "[" + kafka::join_with(", ", quoted) + "]";
  }
  const auto* text = std::get_if<std::string>(&value);
  return text == nullptr ? "null" : in_double_quotes(*text);
}

std::string canonical(const YamlNode& node) {
  const YamlNode& value = node.value();
  if (value.kind == YamlNode::Kind::Null || value.kind == YamlNode::Kind::Text) {
    return value.kind == YamlNode::Kind::Null ? "null" : in_double_quotes(value.text);
  }
  const bool is_map = value.kind == YamlNode::Kind::Map;
  Words parts;
  for (const YamlNode* each : value.entries()) {
    parts.push_back((is_map ? in_double_quotes(each->key) + ": " : "") + canonical(*each));
  }
  return (is_map ? "{" : "[") + kafka::join_with(", ", parts) + (is_map ? "}" : "]");
}

std::string YamlEdits::indent_of(const YamlNode& entry) const {
  return std::string(entry.entry - line_begin(source_, entry.entry), ' ');
}

bool YamlEdits::begins_line(const YamlNode& entry) const {
  return source_.find_first_not_of(" \t", line_begin(source_, entry.entry)) == entry.entry;
}

void YamlEdits::comment(const YamlNode& entry, std::string_view words) {
  if (entry.parent != nullptr && !begins_line(entry)) {
    comment(*entry.parent, words);
    return;
  }
  const size_t at = line_begin(source_, entry.entry);
  const std::string lines = comment_lines(words, indent_of(entry) + "# ", newline_);
  size_t above = at;
  while (above > 0 &&
         kafka::trim(source_.substr(line_begin(source_, above - 1))).starts_with('#')) {
    above = line_begin(source_, above - 1);
  }
  if (!source_.substr(above, at - above).contains(lines)) {
    changes_.insert(at, lines);
  }
}

void YamlEdits::remove(const YamlNode& entry, std::string_view why) {
  if (is_in_flow(entry)) {
    comment(entry,
            fmt::format("{}\n  {}", why, source_.substr(entry.entry, entry.end - entry.entry)));
    remove_from_flow(entry);
    return;
  }
  comment(entry, why);
  const size_t column = indent_of(entry).size();
  for (size_t at = line_begin(source_, entry.entry); at < entry.end;
       at = std::min(source_.find('\n', at), source_.size()) + 1) {
    const std::string_view line = source_.substr(at, line_end(source_, at) - at);
    const size_t first = line.find_first_not_of(" \t");
    if (first != std::string_view::npos && line[first] != '#') {
      changes_.insert(at + std::min(column, first), "# ");
    }
  }
}

// Removes an entry of a [...] or {...} with the comma behind it, or else the one before it.
// Comments around it stay.
void YamlEdits::remove_from_flow(const YamlNode& entry) {
  const auto comma_from = [&](size_t at) {
    for (at = source_.find_first_not_of(" \t\r\n", at);
         at < source_.size() && source_[at] == '#';) {
      at = source_.find_first_not_of(" \t\r\n", line_end(source_, at));
    }
    return at < source_.size() && source_[at] == ',' ? at : std::string_view::npos;
  };
  const auto& all = entry.parent->children;
  const auto place = std::ranges::find(all, &entry, &std::unique_ptr<YamlNode>::get);
  size_t comma = comma_from(entry.end);
  if (comma == std::string_view::npos && place != all.begin()) {
    comma = comma_from((*std::prev(place))->end);
  }
  changes_.replace(entry.entry, entry.end, "");
  if (comma != std::string_view::npos) {
    const bool has_blank = source_.substr(comma).starts_with(", ") && source_[comma + 2] != '#';
    changes_.replace(comma, comma + (has_blank ? 2 : 1), "");
  }
}

void YamlEdits::rename(const YamlNode& entry, const std::string& key) {
  const size_t quote = source_[entry.entry] == '"' || source_[entry.entry] == '\'' ? 1 : 0;
  changes_.replace(entry.entry + quote, entry.key_end - quote, key);
}

void YamlEdits::reword(const YamlNode& node, const std::string& text) {
  const char style = source_[node.begin];
  const bool is_quoted = style == '"' || style == '\'';
  if (node.kind != YamlNode::Kind::Text || node.text.empty() ||
      (!is_quoted && (is_in_flow(node) || (is_yaml_keyword(text) && style != '|' && style != '>') ||
                      (is_plain(text, false) != is_plain(node.text, false) &&
                       text.find_first_not_of("0123456789:") == text.npos)))) {
    if (node.kind != YamlNode::Kind::Text || node.text != text) {
      replace(node, text);
    }
    return;
  }
  const auto places = places_of(node, source_);
  const auto before = [&](size_t i) {
    return i < places.size() ? places[i].first : places.back().second;
  };
  for (const TextChange& change : changes_between(node.text, text)) {
    changes_.replace(before(change.begin), before(change.end), escaped_in(style, change.text));
  }
}

void YamlEdits::replace(const YamlNode& node, const YamlValue& value) {
  const std::string text = written(value, is_in_flow(node));
  const bool is_block = node.kind == YamlNode::Kind::List && !node.is_flow;
  if (is_block) {
    for (const auto& item : node.children) {
      remove(*item, "");
    }
    const size_t colon = source_.find(':', node.key_end) + 1;
    changes_.insert(colon, " " + text);
    return;
  }
  const std::string_view old = source_.substr(node.begin, node.end - node.begin);
  // The old value may contain a comment, which must not be lost.
  if (old.contains('#') && node.kind != YamlNode::Kind::Null) {
    comment(node, fmt::format("was: {}", old));
  }
  changes_.replace(node.begin, node.end, (node.kind == YamlNode::Kind::Null ? " " : "") + text);
}

void YamlEdits::make_empty(const YamlNode& node, bool is_list) {
  const std::string brackets = is_list ? " []" : " {}";
  if (node.kind == YamlNode::Kind::Null) {
    changes_.replace(node.begin, node.end, brackets);
    return;
  }
  const std::string_view line = source_.substr(0, line_end(source_, node.key_end));
  const size_t end = std::min(line.find(" #", node.key_end), line.size());
  changes_.insert(line.find_last_not_of(" \t", end) + 1, brackets);
}

std::string YamlEdits::copy_of(const YamlNode& node) const {
  const std::string_view old = source_.substr(node.begin, node.end - node.begin);
  if (node.kind == YamlNode::Kind::Alias) {
    return std::string(old) + " ";
  }
  if (node.kind == YamlNode::Kind::Null || node.kind == YamlNode::Kind::Text) {
    // Without quotes, true and 1.5 keep their types.
    const bool is_word = old == node.text && old.find_first_of(":,[]{}#? ") == old.npos;
    return is_word && !old.empty() ? node.text : canonical(node);
  }
  const bool is_map = node.kind == YamlNode::Kind::Map;
  Words parts;
  for (const auto& child : node.children) {
    const std::string key = child->key == "<<" ? child->key : scalar(child->key, true);
    parts.push_back((is_map ? key + ": " : "") + copy_of(*child));
  }
  return (is_map ? "{" : "[") + kafka::join_with(", ", parts) + (is_map ? "}" : "]");
}

void YamlEdits::expand(const YamlNode& alias) {
  comment(alias, fmt::format("a copy of {}: the services that shared it now differ",
                             source_.substr(alias.begin, alias.end - alias.begin)));
  changes_.replace(alias.begin, alias.end, copy_of(*alias.target));
}

void YamlEdits::add_to_flow(const YamlNode& collection, const Addition& addition) {
  std::string text = written(addition.value, true);
  text = addition.is_item && !addition.keys.empty() ? "[" + text + "]" : text;
  for (size_t i = addition.keys.size(); i-- > 0;) {
    text = fmt::format("{}: {}", scalar(addition.keys[i], true), text);
    text = i > 0 ? "{" + text + "}" : text;
  }
  if (!addition.why.empty()) {
    const std::string name = addition.keys.empty() ? text : addition.keys.back();
    comment(collection, fmt::format("{}: {}", name, addition.why));
  }
  if (collection.children.empty()) {
    changes_.insert(collection.begin + 1, text);
  } else {
    changes_.insert(collection.children.back()->end, ", " + text);
  }
}

void YamlEdits::add(const YamlNode& collection, const Addition& addition, bool at_front) {
  if (collection.is_flow) {
    add_to_flow(collection, addition);
    return;
  }
  const YamlNode& first = *collection.children.front();
  std::string indent = indent_of(first);
  const size_t outer = collection.parent == nullptr ? 0 : indent_of(collection).size();
  const std::string step(indent.size() > outer ? indent.size() - outer : 2, ' ');
  Words lines;
  for (const std::string& key : addition.keys) {
    lines.push_back(fmt::format("{}{}:", indent, scalar(key, false)));
    indent += step;
  }
  if (addition.is_item) {
    lines.push_back(indent + "-");
  }
  if (!std::holds_alternative<std::monostate>(addition.value)) {
    lines.back() += " " + written(addition.value, false);
  }
  if (!addition.why.empty()) {
    lines.back() += fmt::format("  # {}", kafka::join_with("; ", lines_in(addition.why)));
  }
  const std::string text = kafka::join_with(newline_, lines);
  if (at_front) {
    changes_.insert(line_begin(source_, first.entry), text + std::string(newline_));
  } else {
    changes_.insert(line_end(source_, collection.end), std::string(newline_) + text);
  }
}

}  // namespace kraftlab
