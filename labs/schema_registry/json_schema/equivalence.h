// Equivalence: whether two schemas have the same constraints, also behind their $refs. Pure.
#pragma once

#include <algorithm>
#include <tuple>

#include "labs/schema_registry/json_schema/nodes.h"

namespace kraftlab::schemas::json_schema {

// Results about recursive schemas. A claim counts as true while it is being proved. If its proof
// fails, all claims that were proved meanwhile are withdrawn, because they may rest on it.
template <class Claim>
class Proofs {
 public:
  Checked<> prove(const Claim& claim, const auto& proof) {
    const auto [entry, is_new] = results_.try_emplace(claim);
    if (is_new) {
      const size_t before = proved_.size();
      entry->second = proof();
      if (entry->second) {
        proved_.push_back(claim);
      }
      for (; !entry->second && proved_.size() > before; proved_.pop_back()) {
        results_.erase(proved_.back());
      }
    }
    return entry->second;
  }

 private:
  std::map<Claim, Checked<>> results_;
  std::vector<Claim> proved_;
};

class Equivalence {
 public:
  explicit Equivalence(Validator& validator) : validator_(validator) {}

  bool same(const Node* a, const Node* b) {
    const Validator::Step step(validator_);
    if (a == nullptr || b == nullptr || !step) {
      return a == b;
    }
    const auto proof = [&] { return same_parts(*a, *b) ? Checked<>() : invalid("differs"); };
    return same_constraints(*a, *b) && proofs_.prove({a, b}, proof).has_value();
  }

  // Returns the first unchecked keyword that differs, or an empty string if none does. The target
  // of a dynamic reference is unknown, so such a reference always differs.
  std::string changed_keyword(const Node& a, const Node& b) {
    for (const Node* side : {&a, &b}) {
      for (const auto& entry : side->unchecked) {
        const std::string& key = entry.first;
        if (key.starts_with('$') || !a.unchecked.contains(key) || !b.unchecked.contains(key) ||
            a.unchecked.at(key).data != b.unchecked.at(key).data ||
            !same(a.unchecked.at(key).schemas, b.unchecked.at(key).schemas)) {
          return key;
        }
      }
    }
    return {};
  }

 private:
  static bool same_constraints(const Node& a, const Node& b) {
    const auto fields = [](const Node& node) {
      return std::tie(node.kinds, node.needs_plain_integers, node.bounds, node.multiple_of,
                      node.pattern, node.format, node.required, node.has_unique_items);
    };
    return fields(a) == fields(b) && a.values.has_value() == b.values.has_value() &&
           (!a.values || std::ranges::equal(*a.values, *b.values, [](const auto& x, const auto& y) {
             return x.first == y.first;
           }));
  }

  bool same_parts(const Node& a, const Node& b) {
    return same(a.properties, b.properties) && same(a.additional, b.additional) &&
           same(a.prefix_items, b.prefix_items) && same(a.items, b.items) &&
           same(a.all_of, b.all_of) && same(a.any_of, b.any_of) && same(a.one_of, b.one_of) &&
           changed_keyword(a, b).empty();
  }

  bool same(const Nodes& a, const Nodes& b) {
    return std::ranges::equal(a, b, [&](const Node* x, const Node* y) { return same(x, y); });
  }

  bool same(const NamedNodes& a, const NamedNodes& b) {
    return std::ranges::equal(a, b, [&](const auto& x, const auto& y) {
      return x.first == y.first && same(x.second, y.second);
    });
  }

  Validator& validator_;
  Proofs<std::pair<const Node*, const Node*>> proofs_;
};

}  // namespace kraftlab::schemas::json_schema
