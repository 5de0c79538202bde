// Single edits of a YAML text, in the style of the place where they are made. Pure.
//
// Each function adds its ranges to `changes`. Only yaml_editor.h knows which other services see the
// edited node through an alias.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "labs/cli/modernize/text_changes.h"
#include "labs/cli/modernize/yaml_text.h"

namespace kraftlab {

using Words = std::vector<std::string>;
// Nothing (null), a text, or a list of texts.
using YamlValue = std::variant<std::monostate, std::string, Words>;

// The value in one line, with every text in quotes. Equal values give equal lines.
std::string canonical(const YamlValue& value);
std::string canonical(const YamlNode& node);

class YamlEdits {
 public:
  explicit YamlEdits(std::string_view source) : source_(source), newline_(newline_of(source)) {}

  std::string result() const { return changes_.apply_to(source_); }

  // Adds a comment above the entry, unless it is there already.
  void comment(const YamlNode& entry, std::string_view words);
  // Removes the entry by turning it into a comment.
  void remove(const YamlNode& entry, std::string_view why);
  void rename(const YamlNode& entry, const std::string& key);
  // Changes only the words that differ, within the quotes and lines that the text has.
  void reword(const YamlNode& node, const std::string& text);
  void replace(const YamlNode& node, const YamlValue& value);
  // Writes [] or {} in place of a null, or behind the key of a block whose entries are removed.
  void make_empty(const YamlNode& node, bool is_list);
  // Writes a copy of what the alias stands for in its place.
  void expand(const YamlNode& alias);

  struct Addition {
    // The keys of nested maps. Without keys, the value becomes an item of the collection itself.
    std::span<const std::string> keys;
    YamlValue value;
    bool is_item = false;  // the value is the first item of a list under the keys
    std::string_view why;
  };
  void add(const YamlNode& collection, const Addition& addition, bool at_front);

 private:
  std::string indent_of(const YamlNode& entry) const;
  bool begins_line(const YamlNode& entry) const;
  std::string copy_of(const YamlNode& node) const;
  void remove_from_flow(const YamlNode& entry);
  void add_to_flow(const YamlNode& collection, const Addition& addition);

  std::string_view source_;
  std::string_view newline_;
  TextChanges changes_;
};

}  // namespace kraftlab
