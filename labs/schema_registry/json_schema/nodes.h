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

// A minimum or a maximum for a number, or for the size of a string, an array or an object.
struct Bound {
  std::string keyword;
  unsigned kinds = 0;
  int direction = 0;  // 1 for a minimum, and -1 for a maximum.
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
  NamedNodes schemas;  // A keyword's single schema has the name "".
  std::string data;    // The canonical text of a value that holds no schema.
};

struct Node {
  std::string place;  // The schema's location for messages, such as "#/properties/id".
  unsigned kinds = all_kinds;
  bool needs_plain_integers = false;  // In draft 4, 1.0 is not an integer.
  // The values that "enum" and "const" allow, by their canonical text.
  std::optional<std::map<std::string, const SchemaJson*>> values;
  std::vector<Bound> bounds;
  std::optional<Decimal> multiple_of;
  std::optional<std::string> pattern;
  std::optional<std::string> format;
  bool has_default = false;

  NamedNodes properties;
  std::set<std::string> required;
  const Node* additional = nullptr;  // The schema of additionalProperties. Null allows anything.
  Nodes prefix_items;
  const Node* items = nullptr;
  bool has_unique_items = false;

  Nodes all_of;  // This also holds the target of a $ref.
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

// Compiles a schema. It fails for an invalid keyword or an unresolved $ref, and never fetches a
// URL.
Checked<std::unique_ptr<Graph>> compile(const Sources& sources);

Kind kind_of(const SchemaJson& value);
// Returns a text that is the same for equal values, such as 1 and 1.0, or objects with reordered
// keys.
std::string canonical_text(const SchemaJson& value);

// Validates values. It also holds the limits of a comparison that uses it.
class Validator {
 public:
  // Counts one step of work and one level of recursion. It converts to false when the work must
  // stop.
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
  // Returns why the validator gave up. If that is not empty, all of its results are unreliable.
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

// Returns why `reader` cannot read `writer`'s data. The result is empty only if every value that is
// valid for `writer` is valid for `reader`, once the defaults of new required properties are filled
// in.
std::vector<std::string> obstacles(const Graph& reader, const Graph& writer);

}  // namespace kraftlab::schemas::json_schema
