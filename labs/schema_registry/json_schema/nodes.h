// A JSON Schema as a graph of constraints, the same for drafts 4 to 2020-12. Annotations and unknown
// keywords are left out, because they do not decide whether a value is valid. Pure.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <set>

#include "labs/schema_registry/json/decimal.h"

namespace re2 {
class RE2;
}

namespace kraftlab::schemas::json_schema {

// The type "number" is Integer and Fraction.
enum class Kind : uint8_t { Null, Boolean, Integer, Fraction, String, Array, Object };
inline constexpr std::array<std::string_view, 7> kind_names = {
    "null", "boolean", "integer", "number", "string", "array", "object"};
inline constexpr unsigned all_kinds = (1U << kind_names.size()) - 1;

constexpr unsigned bit_of(Kind kind) {
  return 1U << static_cast<unsigned>(kind);
}

inline constexpr size_t place_bytes_max = 300;

// On a number, or on the size of a string, an array or an object.
struct Bound {
  std::string keyword;
  unsigned kinds = 0;
  int direction = 0;  // 1: a minimum; -1: a maximum
  bool is_exclusive = false;
  Decimal limit;

  bool admits(const Decimal& number) const {
    return number == limit ? !is_exclusive : (number > limit) == (direction > 0);
  }
  bool operator==(const Bound&) const = default;
};

struct Node;
using Nodes = std::vector<const Node*>;
using NamedNodes = std::map<std::string, const Node*>;

// A keyword whose changes are not analyzed.
struct Unchecked {
  NamedNodes schemas;  // a single schema has the name ""
  std::string data;    // the canonical text of anything else
};

struct Node {
  std::string place;  // "#/properties/id"
  unsigned kinds = all_kinds;
  bool needs_plain_integers = false;  // in draft 4, 1.0 is not an integer
  std::optional<std::map<std::string, const SchemaJson*>> values;  // by their canonical text
  std::vector<Bound> bounds;
  std::optional<Decimal> multiple_of;
  std::optional<std::string> pattern;
  std::optional<std::string> format;
  bool has_default = false;

  NamedNodes properties;
  std::set<std::string> required;
  const Node* additional = nullptr;  // null: anything, as for `items`
  Nodes prefix_items;
  const Node* items = nullptr;
  bool has_unique_items = false;

  Nodes all_of;  // with the target of $ref
  Nodes any_of;
  Nodes one_of;
  std::map<std::string, Unchecked> unchecked;

  const Node* item(size_t at) const { return at < prefix_items.size() ? prefix_items[at] : items; }
};

struct Graph {
  std::deque<SchemaJson> documents;
  std::deque<Node> nodes;
  const Node* root = nullptr;
};

// Fails for an invalid keyword, and for a $ref that leads nowhere. It fetches nothing.
Checked<std::unique_ptr<Graph>> compile(const Sources& sources);

Kind kind_of(const SchemaJson& value);
// Equal values have the same text: 1 and 1.0, or objects with their keys in another order.
std::string canonical_text(const SchemaJson& value);

// Validates values. It also holds the limits of a comparison that uses it.
class Validator {
 public:
  // Counts one step and one level of recursion. False: the work must stop.
  class Step {
   public:
    explicit Step(Validator& validator, size_t cost = 1);
    Step(const Step&) = delete;
    Step& operator=(const Step&) = delete;
    ~Step() { --validator_.depth_; }
    explicit operator bool() const { return validator_.undecided_.empty(); }

   private:
    Validator& validator_;
  };

  Checked<> validate(const Node* node, const SchemaJson& value);
  // The schemas that apply to the property of this name.
  Nodes property_schemas(const Node& node, const std::string& name);
  // If it is not empty, no result counts, and it says why.
  const std::string& undecided() const { return undecided_; }

 private:
  bool matches(const std::string& pattern, const std::string& text);
  std::string_view violated_keyword(const Node& node, const SchemaJson& value);
  bool meets_unchecked(const Node& node, const std::string& keyword, const SchemaJson& value);
  Checked<> validate_parts(const Node& node, const SchemaJson& value);

  std::map<std::string, std::shared_ptr<re2::RE2>> patterns_;
  std::string undecided_;
  size_t steps_ = 0;
  int depth_ = 0;
};

// Empty only if each value that is valid for `writer` is valid for `reader`, once the defaults
// of the reader's new required properties are filled in.
std::vector<std::string> obstacles(const Graph& reader, const Graph& writer);

}  // namespace kraftlab::schemas::json_schema
