#include "labs/schema_registry/api/matching.h"

#include <algorithm>

namespace kraftlab::schemas {
namespace {

const Schema& schema_at(const Store& store, const std::string& subject, int version) {
  return store.schema(store.version({subject, version})->id)->schema;
}

// Returns a text that is equal for equivalent schemas. For Avro, references are inlined and
// properties are always sorted.
std::string meaning_of(const Schema& schema, const ParsedSchema& parsed, bool normalizes) {
  std::set<std::string> references;
  for (const auto& [name, target] :
       schema.type == "AVRO" ? std::vector<Reference>() : schema.references) {
    references.insert(fmt::format("\n{} {} {}", name, target.subject, target.version));
  }
  std::string meaning =
      schema.type +
      parsed.text({.is_normalized = normalizes || schema.type == "AVRO", .is_expanded = true});
  for (const std::string& reference : references) {
    meaning += reference;
  }
  return meaning;
}

// Updates and returns the subject's index. Versions are parsed for it only once, and only when a
// lookup by exact text has failed.
const VersionIndex& index_of(const Store& store, const std::string& name, const Subject& subject) {
  if (!subject.index) {
    subject.index = std::make_unique<VersionIndex>();
  }
  VersionIndex& index = *subject.index;
  for (auto at = subject.versions.upper_bound(index.highest); at != subject.versions.end(); ++at) {
    index.highest = at->first;
    const Schema& schema = schema_at(store, name, at->first);
    // An invalid version can match no candidate.
    if (const auto parsed = parse(store, schema, true)) {
      index.versions.emplace(std::hash<std::string>()(meaning_of(schema, **parsed, true)),
                             at->first);
    }
  }
  return index;
}

}  // namespace

Parsed parse(const Store& store, const Schema& schema, bool is_stored) {
  Sources sources = TRY(store.sources_of(schema));
  sources.is_stored = is_stored;
  return parse(schema.type, sources);
}

Parsed parse(std::string_view type, const Sources& sources) {
  if (type == "AVRO") {
    if (sources.text.starts_with("syntax")) {
      return invalid("it is not Avro. For a .proto file, send \"schemaType\": \"PROTOBUF\"");
    }
    return parse_avro(sources);
  }
  if (type == "PROTOBUF") {
    return parse_protobuf(sources);
  }
  if (type == "JSON") {
    return parse_json_schema(sources);
  }
  return invalid("its schemaType must be AVRO, PROTOBUF or JSON");
}

std::optional<int32_t> find_version(const Store& store, const std::string& subject,
                                    const Candidate& candidate,
                                    const std::function<bool(int32_t version)>& is_wanted) {
  const auto& [schema, parsed, normalizes] = candidate;
  const Subject* known = store.subject(subject);
  if (known == nullptr) {
    return std::nullopt;
  }
  std::optional<int32_t> newest;
  const auto is_better = [&](int32_t version) {
    return version > newest && known->versions.contains(version) && is_wanted(version);
  };
  for (const int32_t id : store.ids_of(schema)) {
    const std::set<VersionKey>& uses = store.schema(id)->versions;
    for (auto use = uses.lower_bound({subject, 0}); use != uses.end() && use->subject == subject;
         ++use) {
      newest = is_better(use->version) ? use->version : newest;
    }
  }
  if (newest || !parsed) {
    return newest;
  }
  const size_t hash = std::hash<std::string>()(meaning_of(schema, *parsed, true));
  for (auto [at, end] = index_of(store, subject, *known).versions.equal_range(hash); at != end;
       ++at) {
    if (is_better(at->second)) {
      const Schema& stored = schema_at(store, subject, at->second);
      const auto other = parse(store, stored, true);
      const bool has_references = schema.references.empty() ||
                                  std::ranges::is_permutation(schema.references, stored.references);
      const bool is_same =
          other && has_references &&
          meaning_of(stored, **other, normalizes) == meaning_of(schema, *parsed, normalizes);
      newest = is_same ? at->second : newest;
    }
  }
  return newest;
}

std::vector<std::string> incompatibilities(const Store& store, const VersionKey& earlier,
                                           const Candidate& candidate, const Level& level) {
  const Schema& schema = candidate.schema;
  if (!level.is_backward && !level.is_forward) {
    return {};
  }
  const Schema& stored = schema_at(store, earlier.subject, earlier.version);
  if (stored.type != schema.type) {
    return {fmt::format("Version {} is {}, and the new schema is {}", earlier.version, stored.type,
                        schema.type)};
  }
  if (!candidate.parsed) {
    return stored == schema ? std::vector<std::string>()
                            : std::vector<std::string>{
                                  "The new schema cannot be parsed, so nothing can be checked"};
  }
  const ParsedSchema& parsed = *candidate.parsed;
  const auto old = parse(store, stored, true);
  if (!old) {
    return {fmt::format("Version {} cannot be parsed, so nothing can be checked: {}",
                        earlier.version, old.error())};
  }
  if (schema.type == "JSON" &&
      meaning_of(stored, **old, true) == meaning_of(schema, parsed, true)) {
    return {};
  }
  std::vector<std::string> found;
  for (const std::string& obstacle :
       level.is_backward ? parsed.obstacles_to_reading(**old) : std::vector<std::string>()) {
    found.push_back(fmt::format("The new schema as reader, version {} as writer: {}",
                                earlier.version, obstacle));
  }
  for (const std::string& obstacle :
       level.is_forward ? (*old)->obstacles_to_reading(parsed) : std::vector<std::string>()) {
    found.push_back(fmt::format("Version {} as reader, the new schema as writer: {}",
                                earlier.version, obstacle));
  }
  return found;
}

}  // namespace kraftlab::schemas
