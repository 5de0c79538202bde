// Prints an Avro schema. A named type is defined where it is first used.
#include <algorithm>

#include "labs/schema_registry/avro/avro_types.h"

namespace kraftlab::schemas::avro {
namespace {

class Printer {
 public:
  // If `alone` is set, only that named type is defined, and docs and aliases are left out.
  Printer(std::set<std::string> known, bool sorts, const Type* alone = nullptr)
      : known_(std::move(known)), sorts_(sorts), alone_(alone) {}

  Checked<std::string> text_of(const Type& root) {
    print(root, "", 0);
    if (is_too_deep_) {
      return invalid("its types nest more than {} levels deep", nesting_max);
    }
    return std::move(out_);
  }

 private:
  void key(std::string_view name) {
    out_ += out_.ends_with('{') ? "" : ",";
    write_json_string(name, out_);
    out_ += ':';
  }

  void member(std::string_view name, std::string_view text) {
    key(name);
    write_json_string(text, out_);
  }

  void list(const auto& items, const auto& print_item) {
    out_ += '[';
    for (const auto& item : items) {
      out_ += out_.ends_with('[') ? "" : ",";
      print_item(item);
    }
    out_ += ']';
  }

  void texts(std::string_view name, const std::vector<std::string>& items) {
    key(name);
    list(items, [&](const std::string& item) { write_json_string(item, out_); });
  }

  void aliases(std::vector<std::string> names) {
    if (sorts_) {
      std::ranges::sort(names);
    }
    if (!names.empty() && alone_ == nullptr) {
      texts("aliases", names);
    }
  }

  void doc(const std::optional<std::string>& text) {
    if (text && alone_ == nullptr) {
      member("doc", *text);
    }
  }

  void properties(const SchemaJson& object) {
    if (!object.empty()) {
      std::string text;
      write_json(object, text, sorts_);
      out_ += ',' + text.substr(1, text.size() - 2);
    }
  }

  static std::string seen_from(const std::string& space, const Name& name) {
    const bool is_short =
        name.space == space && std::ranges::find(kind_names, name.simple) == kind_names.end();
    return is_short ? name.simple : name.full();
  }

  bool is_known(const Type& type) {
    return alone_ != nullptr ? &type != alone_ : !known_.insert(type.name.full()).second;
  }

  void print(const Type& type, const std::string& space, int depth) {
    if (depth > nesting_max) {
      is_too_deep_ = true;
    } else if (type.is_named() && is_known(type)) {
      write_json_string(seen_from(space, type.name), out_);
    } else if (type.kind == Kind::Union) {
      list(type.parts, [&](const Type* branch) { print(*branch, space, depth + 1); });
    } else if (type.kind <= Kind::String && type.properties.empty()) {
      write_json_string(type.title(), out_);
    } else {
      out_ += '{';
      member("type", type.is_error ? "error" : kind_names.at(static_cast<size_t>(type.kind)));
      if (type.is_named()) {
        print_named(type, space, depth);
      } else {
        for (const Type* item : type.parts) {
          key(type.kind == Kind::Array ? "items" : "values");
          print(*item, space, depth + 1);
        }
        properties(type.properties);
      }
      out_ += '}';
    }
  }

  void print_named(const Type& type, const std::string& space, int depth) {
    member("name", type.name.simple);
    if (type.name.space != space) {
      member("namespace", type.name.space);
    }
    doc(type.doc);
    if (type.kind == Kind::Record) {
      key("fields");
      list(type.fields, [&](const Field& field) { print_field(field, type.name.space, depth); });
    } else if (type.kind == Kind::Fixed) {
      key("size");
      out_ += std::to_string(type.size);
    } else {
      texts("symbols", type.symbols);
      if (type.default_symbol) {
        member("default", *type.default_symbol);
      }
    }
    properties(type.properties);
    std::vector<std::string> names;
    for (const Name& alias : type.aliases) {
      names.push_back(seen_from(type.name.space, alias));
    }
    aliases(std::move(names));
  }

  void print_field(const Field& field, const std::string& space, int depth) {
    out_ += '{';
    member("name", field.name);
    key("type");
    print(*field.type, space, depth + 1);
    doc(field.doc);
    if (field.default_value) {
      key("default");
      write_json(*field.default_value, out_, sorts_);
    }
    if (!field.order.empty()) {
      member("order", field.order);
    }
    aliases(field.aliases);
    properties(field.properties);
    out_ += '}';
  }

  std::set<std::string> known_;
  bool sorts_;
  const Type* alone_;
  std::string out_;
  bool is_too_deep_ = false;
};

}  // namespace

Checked<std::string> print(const Graph& graph, Spelling spelling) {
  return Printer(spelling.is_expanded ? std::set<std::string>() : graph.referenced,
                 spelling.is_normalized)
      .text_of(*graph.root);
}

Checked<std::string> print_alone(const Type& type) {
  return Printer({}, true, &type).text_of(type);
}

}  // namespace kraftlab::schemas::avro
