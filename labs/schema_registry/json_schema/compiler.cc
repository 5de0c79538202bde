// Compiles the JSON of a schema and its references into a graph of nodes.
#include <algorithm>
#include <filesystem>
#include <span>

#include "broker/base/text.h"
#include "labs/local/os/words.h"
#include "labs/schema_registry/json_schema/keywords.h"

namespace kraftlab::schemas::json_schema {
namespace {

constexpr size_t address_bytes_max = 2000;

// A document, or a part of one with an $id. A $ref is relative to it.
struct Resource {
  const SchemaJson* root = nullptr;
  std::string address;
  int draft = any_draft;
};

std::string absolute_address(const std::string& base, const std::string& address) {
  std::filesystem::path path = address;
  if (const size_t host = base.find(":/"); address.starts_with('/') && host != std::string::npos) {
    path = base.substr(0, base.find('/', host + 2)) + address;
  } else if (!address.contains(':')) {
    path = std::filesystem::path(base).parent_path() / address;
  }
  return path.lexically_normal().string();
}

// Undoes the escapes of a URL and of a JSON pointer.
std::string pointer_key(std::string_view token) {
  std::string key;
  while (!token.empty()) {
    auto code = static_cast<uint8_t>(token[0]);
    size_t size = 1;
    if (token.starts_with("~0") || token.starts_with("~1")) {
      code = token[1] == '0' ? '~' : '/';
      size = 2;
    } else if (token.size() > 2 && code == '%') {
      size = static_cast<size_t>(std::from_chars(&token[1], token.data() + 3, code, 16).ptr -
                                 token.data());
    }
    key += static_cast<char>(code);
    token.remove_prefix(size);
  }
  return key;
}

const SchemaJson* follow_pointer(const SchemaJson* at, std::string_view pointer) {
  const auto tokens = split_at('/', pointer);
  for (size_t i = 1; i < tokens.size() && at != nullptr; ++i) {
    const size_t index = kafka::parse_number<size_t>(tokens[i]).value_or(SIZE_MAX);
    at = at->is_array() && index < at->size() ? &(*at)[index]
                                              : member_of(*at, pointer_key(tokens[i]));
  }
  return at;
}

Bound bound_of(const std::string& keyword, const SchemaJson& schema) {
  const bool is_minimum = kafka::lower_case(keyword).contains("min");
  Bound bound{.keyword = keyword,
              .direction = is_minimum ? 1 : -1,
              .limit = *Decimal::of(schema.at(keyword))};
  if (keyword.ends_with("imum")) {
    const SchemaJson* flag =
        member_of(schema, is_minimum ? "exclusiveMinimum" : "exclusiveMaximum");
    bound.kinds = bit_of(Kind::Integer) | bit_of(Kind::Fraction);
    bound.is_exclusive = keyword.starts_with("exclusive") || (flag != nullptr && *flag == true);
  } else {
    bound.kinds = bit_of(keyword.ends_with("Length")  ? Kind::String
                         : keyword.ends_with("Items") ? Kind::Array
                                                      : Kind::Object);
  }
  return bound;
}

void restrict_values(Node& node, std::span<const SchemaJson> values) {
  std::map<std::string, const SchemaJson*> kept;
  for (const SchemaJson& value : values) {
    if (const std::string text = canonical_text(value);
        !node.values || node.values->contains(text)) {
      kept[text] = &value;
    }
  }
  node.values = std::move(kept);
}

// Adds a keyword whose value is not a schema, such as "type" or "minimum", to the node.
void add_constraint(Node& node, const std::string& key, const SchemaJson& schema) {
  const SchemaJson& value = schema.at(key);
  if (key == "type") {
    node.kinds = kinds_named(value);
  } else if (key == "enum") {
    restrict_values(node, value.get_ref<const SchemaJson::array_t&>());
  } else if (key == "const") {
    restrict_values(node, {&value, 1});
  } else if (key == "multipleOf") {
    node.multiple_of = Decimal::of(value);
  } else if (key == "pattern" || key == "format") {
    (key == "pattern" ? node.pattern : node.format) = value.get<std::string>();
  } else if (key == "required") {
    node.required = value.get<std::set<std::string>>();
  } else if (key == "uniqueItems") {
    node.has_unique_items = value == true;
  } else if (is_json_number(value)) {
    node.bounds.push_back(bound_of(key, schema));
    std::ranges::sort(node.bounds, {}, &Bound::keyword);
  }
}

struct Subschemas {
  Nodes listed;
  NamedNodes named;  // A keyword's single schema has the name "".
};

void add_subschemas(Node& node, const std::string& key, const SchemaJson& schema,
                    Subschemas parts) {
  const SchemaJson* items = member_of(schema, "items");
  const bool is_old_tuple = items != nullptr && items->is_array();
  if (key == "properties") {
    node.properties = std::move(parts.named);
  } else if (key == "additionalProperties") {
    node.additional = parts.named[""];
  } else if (key == (is_old_tuple ? "items" : "prefixItems")) {
    node.prefix_items = std::move(parts.listed);
  } else if (key == (is_old_tuple ? "additionalItems" : "items")) {
    node.items = parts.named[""];
  } else if (key.ends_with("Of")) {
    (key == "allOf"   ? node.all_of
     : key == "anyOf" ? node.any_of
                      : node.one_of) = std::move(parts.listed);
  }
}

class Compiler {
 public:
  explicit Compiler(Graph& graph) : graph_(graph) {}

  Checked<const Node*> add_document(const std::string& name, const std::string& text) {
    SchemaJson read = TRY(read_schema_json(text, Fractions::AsWritten));
    const SchemaJson& json = graph_.documents.emplace_back(std::move(read));
    return compile(json, name + "#",
                   add_resource({&json, absolute_address("", name), draft_of(json)}));
  }

  // Resolves every $ref. Call this after all documents are added.
  Checked<> link() {
    for (; !links_.empty(); links_.pop_front()) {
      const Link& next = links_.front();
      const Node* target = TRY(target_of(next));
      next.from->all_of.push_back(target);
    }
    return {};
  }

 private:
  struct Link {
    Node* from;
    std::string target;
    const Resource* resource;
  };

  const Resource* add_resource(Resource resource) {
    const Resource& added = resources_.emplace_back(std::move(resource));
    return by_address_[added.address] = &added;
  }

  Checked<const Node*> target_of(const Link& link) {
    const std::string address = link.target.substr(0, link.target.find('#'));
    const std::string fragment =
        link.target.substr(std::min(address.size() + 1, link.target.size()));
    const Resource* resource = address.empty()
                                   ? link.resource
                                   : by_address_[absolute_address(link.resource->address, address)];
    resource = resource != nullptr ? resource : by_address_[absolute_address("", address)];
    const SchemaJson* json = nullptr;
    if (resource != nullptr) {
      json = fragment.empty() || fragment.starts_with('/')
                 ? follow_pointer(resource->root, fragment)
                 : anchors_[{resource->root, fragment}];
    }
    if (json == nullptr) {
      return invalid(
          R"(the $ref {} at {} is not found. Define it, or register its schema and name it in "references")",
          excerpt_of(link.target), link.from->place);
    }
    return compile(*json, link.target, resource);
  }

  // Registers a schema's $id and anchors. Returns the resource that the schema's keywords belong
  // to.
  const Resource* note_names(const SchemaJson& json, const Resource* resource) {
    const std::string id = text_member(json, resource->draft == 4 ? "id" : "$id").value_or("");
    if (id.starts_with('#')) {
      anchors_[{resource->root, id.substr(1)}] = &json;
    } else if (!id.empty()) {
      resource =
          add_resource({&json, absolute_address(resource->address, id.substr(0, id.find('#'))),
                        resource->draft});
    } else if (const auto urn = text_member(json, "id"); urn && urn->starts_with("urn:")) {
      // Jackson's generator writes "id" without naming draft 4.
      add_resource({&json, *urn, resource->draft});
    }
    for (const char* key : {"$anchor", "$dynamicAnchor"}) {
      if (const auto anchor = text_member(json, key)) {
        anchors_[{resource->root, *anchor}] = &json;
      }
    }
    return resource;
  }

  Checked<const Node*> compile(const SchemaJson& json, const std::string& place,
                               const Resource* resource) {
    const Node*& known = compiled_[&json];
    if (known != nullptr) {
      return known;
    }
    Node& node = graph_.nodes.emplace_back(
        Node{.place = std::string(kafka::shortened(place, place_bytes_max))});
    known = &node;
    TRY(check(Shape::Schema, json, node.place));
    if (json.is_boolean()) {
      node.kinds = json == true ? all_kinds : 0;
      return &node;
    }
    resource = note_names(json, resource);
    if (resource->address.size() > address_bytes_max) {
      return invalid("the $id at {} has more than {} bytes", node.place, address_bytes_max);
    }
    for (auto member = json.begin(); member != json.end(); ++member) {
      if (const Keyword* keyword = keyword_named(member.key(), resource->draft)) {
        TRY(add_keyword(node, *keyword, json, resource));
      }
    }
    node.needs_plain_integers =
        resource->draft == 4 && (node.kinds & kinds_named("number")) == bit_of(Kind::Integer);
    if (const auto target = text_member(json, "$ref")) {
      if (resource->draft != any_draft && resource->draft <= 7) {
        node = Node{.place = node.place};  // Drafts up to 7 ignore the keywords beside $ref.
      }
      links_.push_back({&node, *target, resource});
    }
    node.has_default = json.contains("default");
    return &node;
  }

  static Checked<> check(Shape shape, const SchemaJson& value, const std::string& place) {
    const auto checked = check_shape(shape, value);
    return checked ? checked
                   : invalid("{} must be {}, not {}", place, checked.error(), excerpt_of(value));
  }

  Checked<> add_keyword(Node& node, const Keyword& keyword, const SchemaJson& schema,
                        const Resource* resource) {
    const std::string key(keyword.name);
    const SchemaJson& value = schema.at(key);
    const std::string place = node.place + "/" + key;
    TRY(check(keyword.shape, value, place));
    if (keyword.shape >= Shape::Schema) {
      Subschemas parts = TRY(compile_parts(keyword.shape, value, place, resource));
      if (keyword.is_unchecked) {
        node.unchecked[key].schemas = std::move(parts.named);
      } else {
        add_subschemas(node, key, schema, std::move(parts));
      }
    } else if (keyword.is_unchecked) {
      node.unchecked[key].data = canonical_text(value);
    } else {
      add_constraint(node, key, schema);
    }
    return {};
  }

  Checked<Subschemas> compile_parts(Shape shape, const SchemaJson& value, const std::string& place,
                                    const Resource* resource) {
    Subschemas parts;
    if (shape < Shape::NamedSchemas && !value.is_array()) {
      const Node* single = TRY(compile(value, place, resource));
      parts.named[""] = single;
      return parts;
    }
    for (const auto& item : value.items()) {
      const SchemaJson* json = &item.value();
      if (shape == Shape::Dependencies && json->is_array()) {
        json = &graph_.documents.emplace_back(SchemaJson::object({{"required", *json}}));
      }
      const Node* part = TRY(compile(*json, place + "/" + item.key(), resource));
      (value.is_array() ? parts.listed.emplace_back() : parts.named[item.key()]) = part;
    }
    return parts;
  }

  Graph& graph_;
  std::deque<Resource> resources_;
  std::map<std::string, const Resource*> by_address_;
  std::map<std::pair<const SchemaJson*, std::string>, const SchemaJson*> anchors_;
  std::map<const SchemaJson*, const Node*> compiled_;
  std::deque<Link> links_;
};

}  // namespace

Checked<std::unique_ptr<Graph>> compile(const Sources& sources) {
  auto graph = std::make_unique<Graph>();
  Compiler compiler(*graph);
  for (const auto& [name, text] : sources.referenced) {
    TRY(compiler.add_document(name, text));
  }
  graph->root = TRY(compiler.add_document("", sources.text));
  TRY(compiler.link());
  return graph;
}

}  // namespace kraftlab::schemas::json_schema
