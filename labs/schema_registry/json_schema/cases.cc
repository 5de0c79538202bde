#include "labs/schema_registry/json_schema/cases.h"

#include <algorithm>

namespace kraftlab::schemas::json_schema {
namespace {

constexpr int discriminator_depth_max = 2;

std::vector<Case> split_by(const std::vector<Case>& cases, const Nodes& branches, bool is_exclusive,
                           Validator& validator) {
  std::vector<Case> parts;
  for (const Node* branch : branches) {
    for (Case& part : narrowed(cases, *branch, validator)) {
      if (is_exclusive && Validator::Step(validator, branches.size())) {
        std::ranges::remove_copy(branches, std::back_inserter(part.excluded), branch);
      }
      parts.push_back(std::move(part));
    }
    if (!validator.undecided().empty()) {
      return {};
    }
  }
  return parts;
}

}  // namespace

// Returns the case's bounds. For integers, exclusive bounds are converted to inclusive ones.
std::vector<Bound> Case::bounds() const {
  std::vector<Bound> found;
  if (kind >= Kind::String) {
    found.push_back({.direction = 1});
  }
  for (const Node* node : nodes) {
    for (Bound bound : node->bounds) {
      if (kind == Kind::Integer && (bound.is_exclusive || !bound.limit.is_integer())) {
        bound.limit = bound.limit.next_integer(bound.direction);
        bound.is_exclusive = false;
      }
      if ((bound.kinds & bit_of(kind)) != 0) {
        found.push_back(std::move(bound));
      }
    }
    if (kind == Kind::Object && !node->required.empty()) {
      found.push_back({.direction = 1, .limit = *Decimal::of(node->required.size())});
    }
  }
  return found;
}

bool Case::implies(const Bound& bound) const {
  return std::ranges::any_of(bounds(), [&](const Bound& own) {
    return own.direction == bound.direction &&
           (bound.admits(own.limit) || (own.is_exclusive && own.limit == bound.limit));
  });
}

bool Case::declares_property(const std::string& name) const {
  return std::ranges::any_of(nodes,
                             [&](const Node* node) { return node->properties.contains(name); });
}

bool Case::requires_property(const std::string& name) const {
  return std::ranges::any_of(nodes,
                             [&](const Node* node) { return node->required.contains(name); });
}

Nodes Case::item_schemas(size_t at) const {
  Nodes schemas;
  for (const Node* node : nodes) {
    if (const Node* item = node->item(at)) {
      schemas.push_back(item);
    }
  }
  return schemas;
}

Nodes Case::property_schemas(const std::string& name, Validator& validator) const {
  Nodes schemas;
  if (Validator::Step(validator, nodes.size())) {
    for (const Node* node : nodes) {
      std::ranges::copy(validator.property_schemas(*node, name), std::back_inserter(schemas));
    }
  }
  return schemas;
}

std::optional<std::vector<const SchemaJson*>> Case::values(Validator& validator) const {
  static const SchemaJson literals = {nullptr, false, true};
  std::vector<const SchemaJson*> found;
  const auto listing =
      std::ranges::find_if(nodes, [](const Node* node) { return node->values.has_value(); });
  if (kind <= Kind::Boolean) {
    found = {&literals[0], &literals[1], &literals[2]};
  } else if (listing == nodes.end()) {
    return std::nullopt;
  } else if (Validator::Step(validator, (*listing)->values->size())) {
    for (const auto& entry : *(*listing)->values) {
      found.push_back(entry.second);
    }
  }
  std::erase_if(found, [&](const SchemaJson* value) {
    return kind_of(*value) != kind || std::ranges::any_of(nodes, [&](const Node* node) {
             return !validator.validate(node, *value);
           });
  });
  return found;
}

bool Case::is_empty(Validator& validator, int depth) const {
  if (const auto listed = values(validator)) {
    return listed->empty();
  }
  for (Bound opposite : bounds()) {
    opposite.direction = -opposite.direction;
    opposite.is_exclusive = !opposite.is_exclusive;
    if (Validator::Step(validator, nodes.size()) && implies(opposite)) {
      return true;
    }
  }
  const auto has_no_value = [&](const std::string& name) {
    return std::ranges::all_of(
        cases_of(property_schemas(name, validator), validator),
        [&](const Case& part) { return part.is_empty(validator, depth + 1); });
  };
  return kind == Kind::Object && depth < discriminator_depth_max &&
         std::ranges::any_of(
             nodes,
             [&](const Node* node) { return std::ranges::any_of(node->required, has_no_value); });
}

std::vector<Case> narrowed(std::vector<Case> cases, const Node& schema, Validator& validator) {
  size_t cost = 1;
  for (Case& one : cases) {
    cost += one.nodes.size() + one.excluded.size();
    if (std::ranges::count(one.nodes, &schema) == 0) {
      one.nodes.push_back(&schema);
    }
  }
  std::erase_if(cases, [&](const Case& one) { return (schema.kinds & bit_of(one.kind)) == 0; });
  const Validator::Step step(validator, cost);
  if (!step || cases.empty()) {
    return {};
  }
  for (const Node* part : schema.all_of) {
    cases = narrowed(std::move(cases), *part, validator);
  }
  if (!schema.any_of.empty()) {
    cases = split_by(cases, schema.any_of, false, validator);
  }
  return schema.one_of.empty() ? cases : split_by(cases, schema.one_of, true, validator);
}

std::vector<Case> cases_of(const Nodes& schemas, Validator& validator) {
  std::vector<Case> cases;
  for (size_t kind = 0; kind < kind_names.size(); ++kind) {
    cases.push_back({static_cast<Kind>(kind)});
  }
  for (const Node* schema : schemas) {
    cases = narrowed(std::move(cases), *schema, validator);
  }
  return cases;
}

}  // namespace kraftlab::schemas::json_schema
