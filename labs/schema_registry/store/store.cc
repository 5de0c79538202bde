#include "labs/schema_registry/store/store.h"

#include <algorithm>
#include <array>
#include <deque>

#include "broker/base/text.h"

namespace kraftlab::schemas {
namespace {

constexpr std::array levels = {Level{"NONE"},
                               Level{"BACKWARD", true},
                               Level{"BACKWARD_TRANSITIVE", true, false, true},
                               Level{"FORWARD", false, true},
                               Level{"FORWARD_TRANSITIVE", false, true, true},
                               Level{"FULL", true, true},
                               Level{"FULL_TRANSITIVE", true, true, true}};

size_t hash_of(const Schema& schema) {
  size_t hash = std::hash<std::string>()(schema.text);
  for (const Reference& reference : schema.references) {
    hash = 31 * hash + std::hash<std::string>()(reference.target.subject) +
           static_cast<size_t>(reference.target.version);
  }
  return hash;
}

template <class Map>
const typename Map::mapped_type* value_in(const Map& map, const auto& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : &found->second;
}

}  // namespace

const Level* level_named(std::string_view name) {
  const auto* found = std::ranges::find(levels, kafka::lower_case(name), [](const Level& level) {
    return kafka::lower_case(level.name);
  });
  return found == levels.end() ? nullptr : found;
}

Store Store::emptied() const {
  Store empty(*default_level_);
  empty.highest_id_ = highest_id_;
  return empty;
}

const Subject* Store::subject(std::string_view name) const {
  return value_in(subjects_, name);
}

const Version* Store::version(const VersionKey& key) const {
  const Subject* found = subject(key.subject);
  return found == nullptr ? nullptr : value_in(found->versions, key.version);
}

const StoredSchema* Store::schema(int32_t id) const {
  return value_in(schemas_, id);
}

std::vector<int32_t> Store::ids_of(const Schema& schema) const {
  std::vector<int32_t> ids;
  for (auto [at, end] = ids_by_hash_.equal_range(hash_of(schema)); at != end; ++at) {
    if (schemas_.at(at->second).schema == schema) {
      ids.push_back(at->second);
    }
  }
  std::ranges::sort(ids);
  return ids;
}

std::set<int32_t> Store::referrers(const VersionKey& key) const {
  const auto* ids = value_in(referrers_, key);
  return ids == nullptr ? std::set<int32_t>() : *ids;
}

const Config* Store::config(std::string_view subject) const {
  return value_in(configs_, subject);
}

const std::string* Store::mode(std::string_view subject) const {
  return value_in(modes_, subject);
}

const Level& Store::level_of(std::string_view subject) const {
  for (const Config* one : {config(subject), config("")}) {
    if (one != nullptr && one->level != nullptr) {
      return *one->level;
    }
  }
  return *default_level_;
}

bool Store::normalizes(std::string_view subject) const {
  for (const Config* one : {config(subject), config("")}) {
    if (one != nullptr && one->normalizes) {
      return *one->normalizes;
    }
  }
  return false;
}

std::string Store::mode_of(std::string_view subject) const {
  const std::string global = mode("") != nullptr ? *mode("") : "READWRITE";
  return mode(subject) == nullptr || global == "READONLY_OVERRIDE" ? global : *mode(subject);
}

// If two references have the same name, the one that is fewer steps from `schema` wins.
Checked<Sources> Store::sources_of(const Schema& schema) const {
  Sources sources{.text = schema.text};
  std::set<std::string_view> names;
  size_t bytes = 0;
  for (std::deque<const Schema*> waiting = {&schema}; !waiting.empty(); waiting.pop_front()) {
    for (const auto& [name, target] : waiting.front()->references) {
      if (!names.insert(name).second) {
        continue;
      }
      const Version* found = version(target);
      if (found == nullptr || schemas_.at(found->id).schema.type != schema.type) {
        return invalid("its reference {} names version {} of the subject {}, which {}", name,
                       target.version, target.subject,
                       found == nullptr ? "does not exist" : "has another type");
      }
      const Schema* referenced = waiting.emplace_back(&schemas_.at(found->id).schema);
      bytes += referenced->text.size();
      if (names.size() > references_max || bytes > referenced_bytes_max) {
        return invalid("it refers to more than {} schemas or {} MB, directly or not",
                       references_max, referenced_bytes_max >> 20U);
      }
      sources.referenced.push_back({name, referenced->text});
    }
  }
  std::ranges::reverse(sources.referenced);
  return sources;
}

Checked<> Store::put(const VersionKey& key, Version version, Schema schema) {
  const int32_t id = version.id;
  if (const StoredSchema* known = this->schema(id); known != nullptr && known->schema != schema) {
    return invalid("an earlier record gave its id {} to another schema", id);
  }
  if (const Version* old = this->version(key); old != nullptr && old->id != id) {
    erase(key);
  }
  const auto [stored, is_new] = schemas_.try_emplace(id, StoredSchema{std::move(schema), {}});
  if (is_new) {
    ids_by_hash_.emplace(hash_of(stored->second.schema), id);
    for (const Reference& reference : stored->second.schema.references) {
      referrers_[reference.target].insert(id);
    }
  }
  Subject& subject = subjects_[key.subject];
  if (stored->second.versions.insert(key).second && subject.index &&
      key.version <= subject.index->highest) {
    subject.index.reset();
  }
  if (version.is_deleted) {
    subject.live.erase(key.version);
  } else {
    subject.live.insert(key.version);
  }
  subject.versions[key.version] = std::move(version);
  return {};
}

void Store::erase(const VersionKey& key) {
  if (version(key) == nullptr) {
    return;
  }
  const int32_t id = version(key)->id;
  Subject& subject = subjects_.at(key.subject);
  subject.versions.erase(key.version);
  subject.live.erase(key.version);
  if (subject.versions.empty()) {
    subjects_.erase(key.subject);
  }
  StoredSchema& stored = schemas_.at(id);
  stored.versions.erase(key);
  if (stored.versions.empty()) {
    for (const Reference& reference : stored.schema.references) {
      referrers_[reference.target].erase(id);
    }
    auto at = ids_by_hash_.equal_range(hash_of(stored.schema)).first;
    while (at->second != id) {
      ++at;
    }
    ids_by_hash_.erase(at);
    schemas_.erase(id);
  }
}

}  // namespace kraftlab::schemas
