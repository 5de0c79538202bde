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
inline constexpr size_t references_max = 1000;  // of one schema, with those of its references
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

// Whether kraftlab 0.4 may have stored another text for it.
inline bool has_legacy_spelling(const Schema& schema) {
  return schema.type != "AVRO";
}

struct Version {
  int32_t id = 0;
  bool is_deleted = false;        // softly: its id still resolves
  std::string other_fields = {};  // as JSON: metadata, and what another registry wrote
};

// By a hash of their meaning, the versions up to `highest`. See find_version() in matching.h.
struct VersionIndex {
  std::unordered_multimap<size_t, int32_t> versions;
  int32_t highest = 0;
};

struct Subject {
  std::map<int32_t, Version> versions;  // never empty
  std::set<int32_t> live;               // those that are not deleted
  mutable std::unique_ptr<VersionIndex> index;
};

struct StoredSchema {
  Schema schema;
  std::set<VersionKey> versions;  // never empty
};

struct Level {
  std::string_view name;
  bool is_backward = false;    // the new schema reads old data
  bool is_forward = false;     // old schemas read new data
  bool is_transitive = false;  // against all versions, not only the latest
};
const Level* level_named(std::string_view name);  // in any case; null: there is none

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
  explicit Store(const Level& usual_level = *level_named("BACKWARD"))
      : usual_level_(&usual_level) {}

  // An error says why the record is skipped.
  Checked<> apply(const LogRecord& record);
  // A store that knows only this one's highest id.
  Store emptied() const;

  const std::map<std::string, Subject, std::less<>>& subjects() const { return subjects_; }
  const Subject* subject(std::string_view name) const;  // null: there is none, as with the next
  const Version* version(const VersionKey& key) const;
  const StoredSchema* schema(int32_t id) const;
  std::vector<int32_t> ids_of(const Schema& schema) const;  // several only after an import
  int32_t highest_id() const { return highest_id_; }
  bool is_legacy(int32_t id) const { return id <= highest_legacy_id_.value_or(id); }
  std::set<int32_t> referrers(const VersionKey& key) const;

  // A subject's own; that of "" is the global one.
  const Config* config(std::string_view subject) const;
  const std::string* mode(std::string_view subject) const;
  // What holds for it.
  const Level& level_of(std::string_view subject) const;
  bool normalizes(std::string_view subject) const;
  std::string mode_of(std::string_view subject) const;

  // Fails if a reference is missing, or there are too many.
  Checked<Sources> sources_of(const Schema& schema) const;

  // The records that make a change. Without a value, they delete.
  static LogRecords set_version(const VersionKey& key, const Version& version,
                                const Schema& schema);
  LogRecords delete_softly(const std::string& subject) const;
  LogRecords erase_version(const VersionKey& key) const;
  LogRecords set_config(const std::string& subject, const std::optional<Config>& config) const;
  LogRecords set_mode(const std::string& subject, const std::optional<std::string>& mode) const;
  LogRecord keep_highest_id() const;
  LogRecords end_legacy_ids() const;  // none after the first time

 private:
  Checked<> put(const VersionKey& key, Version version, Schema schema);
  void erase(const VersionKey& key);
  LogRecords tombstones(const std::string& key) const;

  const Level* usual_level_;
  std::map<std::string, Subject, std::less<>> subjects_;
  std::unordered_map<int32_t, StoredSchema> schemas_;
  std::unordered_multimap<size_t, int32_t> ids_by_hash_;
  std::map<VersionKey, std::set<int32_t>> referrers_;
  std::map<std::string, Config, std::less<>> configs_;
  std::map<std::string, std::string, std::less<>> modes_;
  // Compaction goes by a key's bytes, so a deletion must also name those of other writers.
  std::map<std::string, std::set<std::string>> other_spellings_;
  int32_t highest_id_ = 0;
  std::optional<int32_t> highest_legacy_id_;
};

}  // namespace kraftlab::schemas
