// Changes what a compose file means, with the smallest edits of its text. Pure.
//
// Through anchors and merge keys, several services may see one line. So the editor makes each edit
// on trial, reads the result, and keeps it only if no value has changed that nobody asked to
// change. It tries, in this order:
//
//   1. the line where the value is written, also in a template that others share
//   2. a line in the service itself, which overrides the template
//   3. a copy in place of an alias, and then 1 again
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "labs/cli/modernize/yaml_edits.h"

namespace kraftlab {

// The path to a value, such as {"services", "kafka", "environment", "KAFKA_BROKER_ID"}. In a list,
// the last part is the item's text; in the list `environment`, the variable's name.
using YamlPath = std::vector<std::string>;

// Returns the last part of the YamlPath of an item in a list such as `volumes`.
std::string item_key(const YamlNode& item);

struct YamlChange {
  enum class Kind { Comment, Set, AddItem, Remove };

  Kind kind = Kind::Comment;
  YamlPath path;
  YamlValue value;
  std::string why;
  std::string old_key;  // For Set and AddItem, the key of the entry that is replaced.
};

Result<std::string> edit_yaml(std::string text, std::vector<YamlChange> changes);

}  // namespace kraftlab
