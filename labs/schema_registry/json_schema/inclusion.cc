// Compatibility of JSON Schemas: the reader must accept each case of the writer's values. Whatever
// cannot be proved is incompatible.
#include "labs/schema_registry/json_schema/cases.h"
#include "labs/schema_registry/json_schema/equivalence.h"

namespace kraftlab::schemas::json_schema {
namespace {

std::unexpected<std::string> unchecked_change(std::string_view keyword, const Node& node) {
  return invalid(R"(KEYWORD_NOT_CHECKED: a change that affects "{}" at {} cannot be checked. )"
                 "To register it anyway, set the subject's compatibility to NONE",
                 keyword, node.place);
}

class Inclusion {
 public:
  Checked<> check(const Node& reader, const Node& writer) {
    const Checked<> result = reads(&reader, {&writer});
    return validator_.undecided().empty() ? result : std::unexpected(validator_.undecided());
  }

 private:
  bool is_among(const Node& reader, const Nodes& nodes) {
    return std::ranges::any_of(nodes,
                               [&](const Node* node) { return equivalence_.same(&reader, node); });
  }

  // Checks that `reader` accepts every value that is valid for all schemas in `writer`.
  Checked<> reads(const Node* reader, const Nodes& writer) {
    if (reader == nullptr || is_among(*reader, writer)) {
      return {};
    }
    return proofs_.prove({reader, writer}, [&] {
      for (const Case& written : cases_of(writer, validator_)) {
        if (auto read = reads_case(*reader, written); !read && !written.is_empty(validator_)) {
          return read;
        }
      }
      return Checked<>();
    });
  }

  Checked<> reads_case(const Node& reader, const Case& written) {
    const Validator::Step step(validator_);
    if (!step || is_among(reader, written.nodes)) {
      return {};
    }
    if ((reader.kinds & bit_of(written.kind)) == 0) {
      return invalid("TYPE_NARROWED: at {}, the reader does not accept the writer's type {}",
                     reader.place, kind_names.at(static_cast<size_t>(written.kind)));
    }
    if (const auto values = written.values(validator_)) {
      for (const SchemaJson* value : *values) {
        if (const auto valid = validator_.validate(&reader, *value); !valid) {
          return invalid("VALUE_REMOVED: the writer allows {}, but for the reader {}",
                         excerpt_of(*value), valid.error());
        }
      }
      return {};
    }
    if (const std::string_view keyword = stricter_keyword(reader, written); !keyword.empty()) {
      return invalid(
          R"(CONSTRAINT_NARROWED: at {}, the reader's "{}" is new, or stricter than the writer's)",
          reader.place, keyword);
    }
    TRY(keeps_unchecked(reader, written));
    TRY(written.kind == Kind::Object ? reads_properties(reader, written) : Checked<>());
    TRY(written.kind == Kind::Array ? reads_items(reader, written) : Checked<>());
    for (const Node* part : reader.all_of) {
      TRY(reads_case(*part, written));
    }
    TRY(some_branch_reads(reader.any_of, written, false));
    return some_branch_reads(reader.one_of, written, true);
  }

  static std::string_view stricter_keyword(const Node& reader, const Case& written) {
    const auto is_new = [&](auto Node::* field) {
      return reader.*field && std::ranges::none_of(written.nodes, [&](const Node* node) {
               return node->*field == reader.*field;
             });
    };
    for (const Bound& bound : reader.bounds) {
      if ((bound.kinds & bit_of(written.kind)) != 0 && !written.implies(bound)) {
        return bound.keyword;
      }
    }
    if (reader.multiple_of && (written.kind == Kind::Integer || written.kind == Kind::Fraction)) {
      const auto is_multiple = [&](const std::optional<Decimal>& step) {
        return step && step->is_multiple_of(*reader.multiple_of);
      };
      if (!(written.kind == Kind::Integer && is_multiple(Decimal::of(1))) &&
          std::ranges::none_of(written.nodes, is_multiple, &Node::multiple_of)) {
        return "multipleOf";
      }
    }
    if (written.kind == Kind::String && (is_new(&Node::pattern) || is_new(&Node::format))) {
      return is_new(&Node::pattern) ? "pattern" : "format";
    }
    if (written.kind == Kind::Array && is_new(&Node::has_unique_items)) {
      return "uniqueItems";
    }
    if (written.kind == Kind::Integer && is_new(&Node::needs_plain_integers)) {
      return "$schema";
    }
    return reader.values ? "enum" : "";
  }

  // Fails if the reader changes a keyword that is not analyzed. unevaluatedItems and
  // unevaluatedProperties always fail, because their meaning depends on the keywords beside them.
  Checked<> keeps_unchecked(const Node& reader, const Case& written) {
    std::string changed;
    for (const auto& entry : reader.unchecked) {
      changed = entry.first;
      if (changed.starts_with("unevaluated")) {
        return unchecked_change(changed, reader);
      }
    }
    for (const Node* node : written.nodes) {
      if (!changed.empty() && !node->unchecked.empty()) {
        changed = equivalence_.changed_keyword(reader, *node);
      }
    }
    return changed.empty() ? Checked<>() : unchecked_change(changed, reader);
  }

  Checked<> reads_properties(const Node& reader, const Case& written) {
    for (const std::string& name : reader.required) {
      // As with Confluent's registry, the reader is expected to fill in a new property's default.
      const bool is_filled_in = reader.properties.contains(name) &&
                                reader.properties.at(name)->has_default &&
                                !written.declares_property(name);
      if (!written.requires_property(name) && !is_filled_in) {
        return invalid(
            "REQUIRED_ATTRIBUTE_ADDED: at {}, the reader requires the property {}, and the writer "
            "does not",
            reader.place, excerpt_of(name));
      }
    }
    NamedNodes named = reader.properties;
    Nodes additional;
    for (const Node* node : written.nodes) {
      named.insert(node->properties.begin(), node->properties.end());
      if (node->additional != nullptr && (!node->unchecked.contains("patternProperties") ||
                                          equivalence_.changed_keyword(reader, *node).empty())) {
        additional.push_back(node->additional);
      }
    }
    for (const auto& entry : named) {
      TRY(reads_property(reader, written, entry.first));
    }
    if (const auto read = reads(reader.additional, additional); !read) {
      return reader.additional->kinds != 0
                 ? read
                 : invalid(
                       "ADDITIONAL_PROPERTIES_REMOVED: at {}, the writer allows additional "
                       "properties, and the reader does not",
                       reader.place);
    }
    return {};
  }

  Checked<> reads_property(const Node& reader, const Case& written, const std::string& name) {
    const Nodes writer = written.property_schemas(name, validator_);
    for (const Node* schema : validator_.property_schemas(reader, name)) {
      const auto read = reads(schema, writer);
      if (!read && schema->kinds == 0) {
        return invalid(
            "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL: at {}, the reader does not allow the "
            "writer's property {}",
            reader.place, excerpt_of(name));
      }
      if (!read && !written.declares_property(name)) {
        return invalid(
            "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL: at {}, the reader restricts the property {}, "
            "which the writer allows as an additional property. "
            R"(You can add properties to a schema that has "additionalProperties": false)",
            reader.place, excerpt_of(name));
      }
      TRY(read);
    }
    return {};
  }

  // Compares arrays item by item. The position after the longest prefixItems stands for all later
  // ones.
  Checked<> reads_items(const Node& reader, const Case& written) {
    size_t last = reader.prefix_items.size();
    for (const Node* node : written.nodes) {
      last = std::max(last, node->prefix_items.size());
    }
    for (size_t at = 0; at <= last && Validator::Step(validator_, written.nodes.size()); ++at) {
      if (!written.implies({.direction = -1, .limit = *Decimal::of(at)})) {
        TRY(reads(reader.item(at), written.item_schemas(at)));
      }
    }
    return {};
  }

  bool may_overlap(const Node& branch, const Case& written) {
    return !std::ranges::all_of(narrowed({{written.kind, written.nodes}}, branch, validator_),
                                [&](const Case& common) { return common.is_empty(validator_); });
  }

  // Checks that some branch accepts the writer's case. If none does, the error comes from a branch
  // that shares values with the writer.
  Checked<> some_branch_reads(const Nodes& branches, const Case& written, bool is_exclusive) {
    std::vector<std::string> reasons;
    for (const Node* branch : branches) {
      const auto read = reads_case(*branch, written);
      if (read) {
        return is_exclusive ? only_branch_reads(*branch, branches, written) : read;
      }
      reasons.push_back(read.error());
    }
    for (size_t at = 0; at < branches.size(); ++at) {
      if (at + 1 == branches.size() || may_overlap(*branches[at], written)) {
        return std::unexpected(reasons[at]);
      }
    }
    return {};
  }

  Checked<> only_branch_reads(const Node& chosen, const Nodes& branches, const Case& written) {
    // The next excluded branch to try first, because branches usually keep their order.
    size_t next = 0;
    for (const Node* other : branches) {
      if (other == &chosen) {
        continue;
      }
      if (next < written.excluded.size() && equivalence_.same(other, written.excluded[next])) {
        ++next;
      } else if (may_overlap(*other, written) && !is_among(*other, written.excluded)) {
        return invalid(
            "ONEOF_OVERLAP: a value of the writer may match both {} and {}. Tell them apart by a "
            "required property, or use anyOf",
            chosen.place, other->place);
      }
    }
    return {};
  }

  Validator validator_;
  Equivalence equivalence_{validator_};
  Proofs<std::pair<const Node*, Nodes>> proofs_;
};

// Fails if the reader removes a keyword that is not analyzed. Inclusion finds only additions and
// changes. The keywords are counted, because one may move within the schema.
Checked<> check_removed_keywords(const Graph& reader, const Graph& writer) {
  std::map<std::string_view, int64_t> kept;
  for (const Node& node : reader.nodes) {
    for (const auto& entry : node.unchecked) {
      ++kept[entry.first];
    }
  }
  for (const Node& node : writer.nodes) {
    for (const auto& entry : node.unchecked) {
      if (--kept[entry.first] < 0) {
        return unchecked_change(entry.first, node);
      }
    }
  }
  return {};
}

}  // namespace

std::vector<std::string> obstacles(const Graph& reader, const Graph& writer) {
  Checked<> result = check_removed_keywords(reader, writer);
  result = result ? Inclusion().check(*reader.root, *writer.root) : result;
  return result ? std::vector<std::string>() : std::vector{result.error()};
}

}  // namespace kraftlab::schemas::json_schema
