// Store: the subjects, versions, ids and settings that the records of `_schemas` add up to. Pure.
//
// Only apply() changes it. Keys and values are the JSON of Confluent's registry:
//
//   {"keytype":"SCHEMA","subject":S,"version":V,"magic":1}   a version; a tombstone deletes it for good
//   {"keytype":"DELETE_SUBJECT","subject":S,"magic":0}       soft-deletes up to a version
//   {"keytype":"CONFIG","subject":S,"magic":0}               without a subject: the global one
//   {"keytype":"MODE","subject":S,"magic":0}                 likewise
//   {"keytype":"NOOP","magic":0}                             other registries skip it; here it keeps the
//                                                            highest id, which compaction may remove
//   {"keytype":"NOOP","subject":"kraftlab.spelling",...}     the highest id that kraftlab 0.4 may have given
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>

#include "labs/schema_registry/parsed_schema.h"

namespace kraftlab::schemas {

inline constexpr const char* usual_topic = "_schemas";
// The limit for one schema, including indirect references.
inline constexpr size_t references_max = 1000;
inline constexpr size_t referenced_bytes_max = 16 << 20;

struct VersionKey {
  std::string subject;
  int32_t version = 0;

  auto operator<=>(const VersionKey&) const = default;
};

struct Reference {
  std::string name;
  VersionKey target;

  bool operator==(const Reference&) const = default;
};

struct Schema {
  std::string type = "AVRO";
  std::string text;
  std::vector<Reference> references = {};

  bool operator==(const Schema&) const = default;
};

// Whether kraftlab 0.4 may have stored this schema with a different text than this release does.
inline bool has_legacy_spelling(const Schema& schema) {
  return schema.type != "AVRO";
}

struct Version {
  int32_t id = 0;
  bool is_deleted = false;        // True after a soft deletion. The id still resolves.
  std::string other_fields = {};  // JSON with the metadata, and any fields from another registry.
};

// Maps the hash of a schema's normalized text to its versions. It covers the versions up to
// `highest`. See find_version() in matching.h.
struct VersionIndex {
  std::unordered_multimap<size_t, int32_t> versions;
  int32_t highest = 0;
};

struct Subject {
  std::map<int32_t, Version> versions;  // A subject has at least one version.
  std::set<int32_t> live;               // The versions that are not soft-deleted.
  mutable std::unique_ptr<VersionIndex> index;
};

struct StoredSchema {
  Schema schema;
  std::set<VersionKey> versions;  // The versions that use this schema. There is at least one.
};

struct Level {
  std::string_view name;
  bool is_backward = false;    // The new schema must read old data.
  bool is_forward = false;     // Old schemas must read new data.
  bool is_transitive = false;  // The check covers all versions, not only the latest.
};
// Returns the compatibility level with this name, ignoring case, or null if there is none.
const Level* level_named(std::string_view name);

struct Config {
  const Level* level = nullptr;
  std::optional<bool> normalizes = {};
  std::string other_fields = {};
};

struct LogRecord {
  std::string key;
  std::optional<std::string> value;

  bool operator==(const LogRecord&) const = default;
};
using LogRecords = std::vector<LogRecord>;

class Store {
 public:
  explicit Store(const Level& default_level = *level_named("BACKWARD"))
      : default_level_(&default_level) {}

  // Applies one record of the topic. An error says why the record was skipped.
  Checked<> apply(const LogRecord& record);
  // Returns an empty store that keeps this store's highest id.
  Store emptied() const;

  const std::map<std::string, Subject, std::less<>>& subjects() const { return subjects_; }
  // These three lookups return null if the item does not exist.
  const Subject* subject(std::string_view name) const;
  const Version* version(const VersionKey& key) const;
  const StoredSchema* schema(int32_t id) const;
  // Returns a schema's ids. It can have several only after an import.
  std::vector<int32_t> ids_of(const Schema& schema) const;
  int32_t highest_id() const { return highest_id_; }
  bool is_legacy(int32_t id) const { return id <= highest_legacy_id_.value_or(id); }
  std::set<int32_t> referrers(const VersionKey& key) const;

  // These return a subject's own setting, or null. The subject "" has the global setting.
  const Config* config(std::string_view subject) const;
  const std::string* mode(std::string_view subject) const;
  // These return a subject's effective setting, which falls back to the global one.
  const Level& level_of(std::string_view subject) const;
  bool normalizes(std::string_view subject) const;
  std::string mode_of(std::string_view subject) const;

  // Collects the texts of a schema and its references. Fails if one is missing, or there are too
  // many.
  Checked<Sources> sources_of(const Schema& schema) const;

  // These build the records for a change, without applying it. Passing nullopt deletes a setting.
  static LogRecords set_version(const VersionKey& key, const Version& version,
                                const Schema& schema);
  LogRecords delete_softly(const std::string& subject) const;
  LogRecords erase_version(const VersionKey& key) const;
  LogRecords set_config(const std::string& subject, const std::optional<Config>& config) const;
  LogRecords set_mode(const std::string& subject, const std::optional<std::string>& mode) const;
  LogRecord keep_highest_id() const;
  // Returns the record that marks the highest id from kraftlab 0.4, unless the store already has
  // it.
  LogRecords end_legacy_ids() const;

 private:
  Checked<> put(const VersionKey& key, Version version, Schema schema);
  void erase(const VersionKey& key);
  LogRecords tombstones(const std::string& key) const;

  const Level* default_level_;
  std::map<std::string, Subject, std::less<>> subjects_;
  std::unordered_map<int32_t, StoredSchema> schemas_;
  std::unordered_multimap<size_t, int32_t> ids_by_hash_;
  std::map<VersionKey, std::set<int32_t>> referrers_;
  std::map<std::string, Config, std::less<>> configs_;
  std::map<std::string, std::string, std::less<>> modes_;
  // The other JSON spellings of each key that other registries have written. Compaction compares a
  // key's bytes, so a deletion needs a tombstone for each spelling.
  std::map<std::string, std::set<std::string>> other_spellings_;
  int32_t highest_id_ = 0;
  std::optional<int32_t> highest_legacy_id_;
};

}  // namespace kraftlab::schemas
