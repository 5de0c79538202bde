// A YAML text as a tree whose nodes know their places in the text. Pure.
//
// yaml-cpp parses. It reports where nodes begin but not where they end, so a cursor follows its
// events through the text. The tree is never printed: yaml_editor.h changes ranges of the text.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

//   KAFKA_BROKER_ID: &id "7"        - 9092:9092
//   ^entry        ^key_end          ^entry
//                        ^begin, end  ^begin   ^end
struct YamlNode {
  enum class Kind { Null, Text, Map, List, Alias };

  Kind kind = Kind::Null;
  std::string key;  // in a map
  std::string text;
  std::vector<std::unique_ptr<YamlNode>> children;  // as written, with merge keys (<<)
  const YamlNode* parent = nullptr;
  const YamlNode* target = nullptr;  // of an alias
  bool is_flow = false;              // a map in { }, or a list in [ ]
  size_t entry = 0;
  size_t key_end = 0;
  size_t begin = 0;
  size_t end = 0;

  // The node itself, or what the alias stands for.
  const YamlNode& value() const { return target == nullptr ? *this : *target; }
  // The children as Docker Compose sees them: with those that merge keys bring.
  std::vector<const YamlNode*> entries() const;
  // The value of one of them, or null.
  const YamlNode* find(std::string_view name) const;
  std::string text_of(std::string_view name) const;  // "" if there is no text of that name
  // Every text in it, in order.
  std::vector<std::string> texts() const;
  bool contains(const YamlNode& other) const;
};

// Fails with the line and the reason.
Result<std::unique_ptr<YamlNode>> read_yaml(std::string_view text);
// Of a text that read_yaml() accepts. It reads only the first.
bool has_several_documents(std::string_view text);

// Where each character of a Text's value is written. A blank has the empty range behind the
// character before it, because YAML folds blanks.
std::vector<std::pair<size_t, size_t>> places_of(const YamlNode& node, std::string_view source);

}  // namespace kraftlab
