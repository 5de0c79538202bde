#include "labs/cli/modernize/yaml_editor.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>

#include "broker/base/text.h"

namespace kraftlab {
namespace {

constexpr int edits_per_change_max = 64;
// The longest path is "services", a service, a field and an entry.
constexpr size_t path_size_max = 4;
constexpr std::array lists_of_entries = {"environment", "depends_on", "links", "ports", "volumes"};

// Each value of the file in canonical form, by its path.
using Values = std::map<YamlPath, std::string>;

bool is_variable(const YamlNode& entry, std::string_view field) {
  return field == "environment" && entry.parent->kind == YamlNode::Kind::List;
}

std::string key_in(const YamlNode& entry, std::string_view field) {
  if (entry.parent->kind == YamlNode::Kind::Map) {
    return entry.key;
  }
  const std::string key = item_key(entry);
  return is_variable(entry, field) ? key.substr(0, key.find('=')) : key;
}

void collect(const YamlNode& node, YamlPath& path, Values& values) {
  const YamlNode& value = node.value();
  const bool has_entries =
      value.kind == YamlNode::Kind::Map ||
      (value.kind == YamlNode::Kind::List && path.size() == 3 &&
       std::ranges::find(lists_of_entries, path.back()) != lists_of_entries.end());
  if (!has_entries || path.size() == path_size_max) {
    values[path] = canonical(value);
    return;
  }
  const std::string field = path.empty() ? "" : path.back();
  for (const YamlNode* entry : value.entries()) {
    path.push_back(key_in(*entry, field));
    if (is_variable(*entry, field)) {
      const size_t equals = entry->value().text.find('=');
      values[path] = canonical(equals == std::string::npos
                                   ? YamlValue()
                                   : YamlValue(entry->value().text.substr(equals + 1)));
      // Top-level x- templates are skipped: they matter only where a service uses them.
    } else if (path.size() > 1 || !path[0].starts_with("x-")) {
      collect(*entry, path, values);
    }
    path.pop_back();
  }
}

// The aliases in a node, outermost first.
void collect_aliases(const YamlNode& node, std::vector<const YamlNode*>& aliases) {
  if (node.kind == YamlNode::Kind::Alias) {
    aliases.push_back(&node);
  }
  for (const auto& child : node.children) {
    collect_aliases(*child, aliases);
  }
}

// The first alias in `user` through which it sees `place`, or a part of it.
const YamlNode* alias_to(const YamlNode& user, const YamlNode& place) {
  std::vector<const YamlNode*> aliases;
  collect_aliases(user, aliases);
  const auto found = std::ranges::find_if(aliases, [&](const YamlNode* alias) {
    return !place.contains(*alias) &&
           (alias->target->contains(place) || place.contains(*alias->target) ||
            alias_to(*alias->target, place) != nullptr);
  });
  return found == aliases.end() ? nullptr : *found;
}

bool begins_with(const YamlPath& path, const YamlPath& start) {
  return std::ranges::mismatch(start, path).in1 == start.end();
}

YamlPath old_path(const YamlChange& change) {
  YamlPath path = change.path;
  path.back() = change.old_key.empty() ? path.back() : change.old_key;
  return path;
}

class Editor {
 public:
  explicit Editor(std::vector<YamlChange> changes) : changes_(std::move(changes)) {}

  Result<std::string> run(std::string text) {
    now_ = TRY(read(std::move(text)));
    for (; next_ < changes_.size(); ++next_) {
      int edits = 0;
      while (!is_done()) {
        if (++edits > edits_per_change_max || !make_one_edit()) {
          return kafka::fail(
              kafka::ErrorCode::InvalidRequest,
              fmt::format("nothing was changed: modernize cannot edit {} without changing other "
                          "values. Write that part with one key in each line and without aliases",
                          kafka::join_with(".", change().path)));
        }
      }
    }
    return std::move(now_.text);
  }

 private:
  struct Version {
    std::string text;
    std::unique_ptr<YamlNode> root;
    Values values;
  };
  using Edit = std::function<void(YamlEdits&)>;

  static Result<Version> read(std::string text) {
    Version version{.text = std::move(text), .root = nullptr, .values = {}};
    version.root = TRY(read_yaml(version.text));
    YamlPath path;
    collect(*version.root, path, version.values);
    return version;
  }

  const YamlChange& change() const { return changes_[next_]; }
  std::string_view field() const {
    return change().path.size() < 2 ? "" : std::string_view(change().path.end()[-2]);
  }

  // The root, and the entries along the path as far as they exist.
  std::vector<const YamlNode*> walk(const YamlPath& path) const {
    std::vector<const YamlNode*> nodes = {now_.root.get()};
    for (size_t i = 0; i < path.size() && nodes.size() == i + 1; ++i) {
      for (const YamlNode* entry : nodes[i]->entries()) {
        if (key_in(*entry, i == 0 ? "" : path[i - 1]) == path[i]) {
          nodes.resize(i + 1);  // Of duplicate keys, the last one wins.
          nodes.push_back(entry);
        }
      }
    }
    return nodes;
  }
  const YamlNode* entry_at(const YamlPath& path) const {
    const std::vector<const YamlNode*> nodes = walk(path);
    return nodes.size() > path.size() ? nodes.back() : nullptr;
  }

  bool has_value(const Version& version) const {
    const auto found = version.values.find(change().path);
    return found != version.values.end() && found->second == canonical(change().value);
  }

  bool is_done() const {
    if (change().kind == YamlChange::Kind::Comment) {
      return commented_ == next_;
    }
    if (change().kind == YamlChange::Kind::Remove) {
      return entry_at(change().path) == nullptr;
    }
    return has_value(now_) && (change().old_key.empty() || entry_at(old_path(change())) == nullptr);
  }

  // Whether an edit may affect this path. It may if the current change or a later one sets that
  // path anyway.
  bool may_change(const YamlPath& path, const std::string& value) const {
    return std::ranges::any_of(std::span(changes_).subspan(next_), [&](const YamlChange& each) {
      const bool is_empty_parent = value == "null" && begins_with(each.path, path);
      return each.kind != YamlChange::Kind::Comment &&
             (begins_with(path, each.path) || begins_with(path, old_path(each)) || is_empty_parent);
    });
  }

  std::optional<YamlPath> harm_in(const Values& after) const {
    for (const auto& [one, other] : {std::pair(&now_.values, &after), {&after, &now_.values}}) {
      for (const auto& [path, value] : *one) {
        const auto found = other->find(path);
        if ((found == other->end() || found->second != value) && !may_change(path, value)) {
          return path;
        }
      }
    }
    return std::nullopt;
  }

  // Tries the edit, and keeps it if it harms no other value. If it is kept, pointers to the old
  // version's nodes become invalid.
  bool attempt(const Edit& edit, bool sets_value = false) {
    YamlEdits edits(now_.text);
    edit(edits);
    auto after = read(edits.result());
    if (!after || (sets_value && !has_value(*after))) {
      return false;
    }
    if (const std::optional<YamlPath> harm = harm_in(after->values)) {
      harmed_ = *harm;
      return false;
    }
    now_ = std::move(*after);
    return true;
  }

  bool make_one_edit() {
    harmed_.clear();
    const std::vector<const YamlNode*> nodes = walk(change().path);
    if (change().kind == YamlChange::Kind::Comment) {
      commented_ = next_;
      return attempt([&](YamlEdits& edits) { edits.comment(*nodes.back(), change().why); });
    }
    const YamlNode* entry = entry_at(change().path);
    const YamlNode* old = entry_at(old_path(change()));
    if (change().kind == YamlChange::Kind::Remove || has_value(now_)) {
      return remove(*old) || unshare(*old);
    }
    // An item in the long syntax has lines of its own: the new item is added, and they are removed.
    if (entry == nullptr && (old == nullptr || old->kind == YamlNode::Kind::Map)) {
      return add(nodes) || unshare(nodes.back()->value());
    }
    std::vector<const YamlNode*> parents = nodes;
    parents.resize(change().path.size());
    const auto is_merged = [&](const YamlNode* each) {
      return each->parent != &parents.back()->value();
    };
    entry =
        entry == nullptr || (old != nullptr && is_merged(entry) && !is_merged(old)) ? old : entry;
    return set(*entry) || (is_merged(entry) && add(parents)) || unshare(*entry);
  }

  bool remove(const YamlNode& entry) {
    const YamlNode& collection = *entry.parent;
    const bool is_last = collection.children.size() == 1;
    const auto leave_out = [&](const YamlNode& node, bool leaves_empty) {
      return attempt([&](YamlEdits& edits) {
        edits.remove(node, change().why);
        if (leaves_empty && !collection.is_flow) {
          edits.make_empty(collection, collection.kind == YamlNode::Kind::List);
        }
      });
    };
    const bool has_siblings =
        collection.parent != nullptr && collection.parent->children.size() > 1;
    return (is_last && has_siblings && leave_out(collection, false)) || leave_out(entry, is_last);
  }

  // Returns the value to write. In the list `environment`, it has the form NAME=value.
  YamlValue value_for(const YamlNode& collection) const {
    if (field() != "environment" || collection.kind != YamlNode::Kind::List) {
      return change().value;
    }
    const auto* text = std::get_if<std::string>(&change().value);
    return change().path.back() + (text == nullptr ? "" : "=" + *text);
  }

  bool set(const YamlNode& entry) {
    const YamlValue value = value_for(*entry.parent);
    const auto edit = [&](const Edit& of_value) {
      const Edit whole = [&](YamlEdits& edits) {
        edits.comment(entry, change().why);
        if (entry.parent->kind == YamlNode::Kind::Map && entry.key != change().path.back()) {
          edits.rename(entry, change().path.back());
        }
        of_value(edits);
      };
      return attempt(whole, true);
    };
    const auto* text = std::get_if<std::string>(&value);
    const auto* words = std::get_if<Words>(&value);
    const auto reword_items = [&](YamlEdits& edits) {
      for (size_t i = 0; i < words->size(); ++i) {
        edits.reword(*entry.children[i], (*words)[i]);
      }
    };
    return (canonical(entry) == canonical(value) && edit([](YamlEdits& /*edits*/) {})) ||
           (text != nullptr && edit([&](YamlEdits& edits) { edits.reword(entry, *text); })) ||
           (words != nullptr && words->size() == entry.children.size() && edit(reword_items)) ||
           edit([&](YamlEdits& edits) { edits.replace(entry, value); });
  }

  bool add(const std::vector<const YamlNode*>& nodes) {
    const YamlNode& collection = nodes.back()->value();
    auto keys = std::span(change().path).subspan(nodes.size() - 1);
    const bool is_item =
        change().kind == YamlChange::Kind::AddItem || collection.kind == YamlNode::Kind::List;
    keys = keys.first(keys.size() - (is_item ? 1 : 0));
    if (collection.kind == YamlNode::Kind::Null) {
      return attempt([&](YamlEdits& edits) { edits.make_empty(collection, keys.empty()); });
    }
    if (collection.kind == YamlNode::Kind::Text) {
      return false;
    }
    const YamlEdits::Addition addition{keys, value_for(collection), is_item, change().why};
    return attempt([&](YamlEdits& edits) { edits.add(collection, addition, false); }, true) ||
           attempt([&](YamlEdits& edits) { edits.add(collection, addition, true); }, true);
  }

  // Replaces an alias with a copy, so that `place` is no longer shared. The copy goes to this
  // service if it has the alias, and otherwise to the service that the last edit harmed.
  bool unshare(const YamlNode& place) {
    const auto service_at = [&](YamlPath path) {
      path.resize(std::min<size_t>(path.size(), 2));
      return walk(path).back();
    };
    const YamlNode* own = service_at(change().path);
    const YamlNode* alias = alias_to(own->contains(place) ? *service_at(harmed_) : *own, place);
    return alias != nullptr && attempt([&](YamlEdits& edits) { edits.expand(*alias); });
  }

  std::vector<YamlChange> changes_;
  size_t next_ = 0;
  std::optional<size_t> commented_;
  Version now_;
  // The path that the last attempted edit changed by accident, or empty if it is unknown.
  YamlPath harmed_;
};

}  // namespace

std::string item_key(const YamlNode& item) {
  return item.value().kind == YamlNode::Kind::Text ? item.value().text : canonical(item);
}

Result<std::string> edit_yaml(std::string text, std::vector<YamlChange> changes) {
  // Removals come last, so that a map is not removed as empty and then added again. Comments come
  // first, while their entries have the old names.
  std::ranges::stable_sort(changes, {}, &YamlChange::kind);
  return Editor(std::move(changes)).run(std::move(text));
}

}  // namespace kraftlab
