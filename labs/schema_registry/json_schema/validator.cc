// Whether a value is valid for a JSON Schema. As in the latest drafts, `format` is not validated.
#include <re2/re2.h>

#include <algorithm>

#include "broker/base/text.h"
#include "labs/schema_registry/json_schema/nodes.h"

namespace kraftlab::schemas::json_schema {
namespace {

constexpr size_t steps_max = 2'000'000;
constexpr int recursion_max = 600;

// Returns what a bound applies to: a number's value, or else the size. Returns nullopt if a number
// exceeds the limits of Decimal.
std::optional<Decimal> measure_of(const SchemaJson& value) {
  if (value.is_string()) {
    return Decimal::of(
        std::ranges::count_if(value.get_ref<const std::string&>(),
                              [](unsigned char byte) { return (byte & 0xC0U) != 0x80U; }));
  }
  return is_json_number(value) ? Decimal::of(value) : Decimal::of(value.size());
}

bool has_duplicates(const SchemaJson& array) {
  std::set<std::string> seen;
  return std::ranges::any_of(
      array, [&](const SchemaJson& item) { return !seen.insert(canonical_text(item)).second; });
}

}  // namespace

Kind kind_of(const SchemaJson& value) {
  if (is_json_number(value)) {
    const auto number = Decimal::of(value);
    return number && number->is_integer() ? Kind::Integer : Kind::Fraction;
  }
  return static_cast<Kind>(std::ranges::find(kind_names, std::string_view(value.type_name())) -
                           kind_names.begin());
}

std::string canonical_text(const SchemaJson& value) {
  if (!value.is_structured()) {
    const auto number = Decimal::of(value);
    return number ? number->to_text() : json_text(value);
  }
  std::vector<std::string> parts;
  for (auto item = value.begin(); item != value.end(); ++item) {
    parts.push_back((value.is_object() ? json_text(item.key()) + ":" : "") + canonical_text(*item));
  }
  if (value.is_array()) {
    return fmt::format("[{}]", kafka::join_with(",", parts));
  }
  std::ranges::sort(parts);
  return fmt::format("{{{}}}", kafka::join_with(",", parts));
}

Validator::Step::Step(Validator& validator, size_t cost) : validator_(validator) {
  validator.steps_ += cost;
  if (++validator.depth_ > recursion_max || validator.steps_ > steps_max) {
    validator.undecided_ = "the schema is too complex to check";
  }
}

bool Validator::matches(const std::string& pattern, const std::string& text) {
  const Step step(*this);
  if (!step) {
    return false;
  }
  auto& compiled = patterns_[pattern];
  compiled = compiled ? compiled : std::make_shared<re2::RE2>(pattern, re2::RE2::Quiet);
  if (!compiled->ok()) {
    undecided_ = fmt::format("the pattern {} is not in RE2's syntax", excerpt_of(pattern));
  }
  return compiled->ok() && re2::RE2::PartialMatch(text, *compiled);
}

Nodes Validator::property_schemas(const Node& node, const std::string& name) {
  Nodes schemas;
  if (const auto named = node.properties.find(name); named != node.properties.end()) {
    schemas.push_back(named->second);
  }
  if (const auto patterns = node.unchecked.find("patternProperties");
      patterns != node.unchecked.end()) {
    for (const auto& [pattern, schema] : patterns->second.schemas) {
      if (matches(pattern, name)) {
        schemas.push_back(schema);
      }
    }
  }
  return schemas.empty() && node.additional != nullptr ? Nodes{node.additional} : schemas;
}

Checked<> Validator::validate(const Node* node, const SchemaJson& value) {
  const Step step(*this);
  if (node == nullptr || !step) {
    return {};
  }
  if (const std::string_view keyword = violated_keyword(*node, value); !keyword.empty()) {
    const std::string shown =
        value.is_structured() ? fmt::format("the {}", value.type_name()) : excerpt_of(value);
    return node->kinds == 0 ? invalid("{} does not allow {}", node->place, shown)
                            : invalid(R"({} violates "{}" at {})", shown, keyword, node->place);
  }
  for (const Node* part : node->all_of) {
    TRY(validate(part, value));
  }
  return value.is_structured() ? validate_parts(*node, value) : Checked<>();
}

Checked<> Validator::validate_parts(const Node& node, const SchemaJson& value) {
  for (const std::string& name : node.required) {
    if (value.is_object() && !value.contains(name)) {
      return invalid("the property {} is missing, and is required at {}", excerpt_of(name),
                     node.place);
    }
  }
  size_t at = 0;
  for (auto item = value.begin(); item != value.end(); ++item, ++at) {
    for (const Node* schema :
         value.is_object() ? property_schemas(node, item.key()) : Nodes{node.item(at)}) {
      TRY(validate(schema, *item));
    }
  }
  return {};
}

std::string_view Validator::violated_keyword(const Node& node, const SchemaJson& value) {
  const unsigned kind = bit_of(kind_of(value));
  const auto measure = measure_of(value);
  if (!measure) {
    undecided_ = fmt::format("a number has more than {} digits", decimal_digits_max);
    return {};
  }
  if ((node.kinds & kind) == 0 || (node.needs_plain_integers && value.is_binary() &&
                                   json_text(value).find_first_of(".eE") != std::string::npos)) {
    return "type";
  }
  if (node.values && !node.values->contains(canonical_text(value))) {
    return "enum";
  }
  for (const Bound& bound : node.bounds) {
    if ((bound.kinds & kind) != 0 && !bound.admits(*measure)) {
      return bound.keyword;
    }
  }
  if (node.multiple_of && is_json_number(value) && !measure->is_multiple_of(*node.multiple_of)) {
    return "multipleOf";
  }
  if (node.pattern && value.is_string() && !matches(*node.pattern, value.get<std::string>())) {
    return "pattern";
  }
  if (node.has_unique_items && value.is_array() && has_duplicates(value)) {
    return "uniqueItems";
  }
  const auto accepts = [&](const Node* branch) { return validate(branch, value).has_value(); };
  if (!node.any_of.empty() && std::ranges::none_of(node.any_of, accepts)) {
    return "anyOf";
  }
  if (!node.one_of.empty() && std::ranges::count_if(node.one_of, accepts) != 1) {
    return "oneOf";
  }
  for (const auto& entry : node.unchecked) {
    if (!meets_unchecked(node, entry.first, value)) {
      return entry.first;
    }
  }
  return {};
}

bool Validator::meets_unchecked(const Node& node, const std::string& keyword,
                                const SchemaJson& value) {
  const auto accepts = [&](const std::string& name, const SchemaJson& part) {
    return !node.unchecked.contains(name) ||
           validate(node.unchecked.at(name).schemas.at(""), part).has_value();
  };
  if (keyword == "not") {
    return !accepts(keyword, value);
  }
  if (keyword == "if") {
    return accepts(accepts(keyword, value) ? "then" : "else", value);
  }
  if (keyword == "contains" && value.is_array()) {
    const auto limit = [&](const std::string& name, int64_t usual) {
      return node.unchecked.contains(name)
                 ? kafka::parse_number<int64_t>(node.unchecked.at(name).data).value_or(INT64_MAX)
                 : usual;
    };
    const int64_t count = std::ranges::count_if(
        value, [&](const SchemaJson& item) { return accepts(keyword, item); });
    return count >= limit("minContains", 1) && count <= limit("maxContains", INT64_MAX);
  }
  if (keyword == "propertyNames" && value.is_object()) {
    return std::ranges::all_of(value.get_ref<const SchemaJson::object_t&>(),
                               [&](const auto& member) { return accepts(keyword, member.first); });
  }
  if (keyword.starts_with("dependen")) {
    return std::ranges::all_of(node.unchecked.at(keyword).schemas, [&](const auto& named) {
      return !value.contains(named.first) || validate(named.second, value).has_value();
    });
  }
  if (keyword.starts_with('$') || (keyword.starts_with("unevaluated") && value.is_structured())) {
    undecided_ = fmt::format(R"(the keyword "{}" at {} cannot be checked)", keyword, node.place);
  }
  return true;
}

}  // namespace kraftlab::schemas::json_schema
