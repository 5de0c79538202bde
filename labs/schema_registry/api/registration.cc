// The routes that take a schema: register it, look it up, test it.
#include <algorithm>
#include <ranges>
#include <utility>

#include "broker/base/text.h"
#include "labs/schema_registry/api/handlers.h"
#include "labs/schema_registry/api/matching.h"
#include "labs/schema_registry/store/schema_fields.h"

namespace kraftlab::schemas {
namespace {

// The fields of a version other than its schema: metadata and rules.
struct VersionFields {
  SchemaJson metadata;
  SchemaJson rule_set;

  explicit VersionFields(const SchemaJson& object) : rule_set(content_of(object, "ruleSet")) {
    const SchemaJson given = content_of(object, "metadata");
    for (const char* key : {"tags", "properties", "sensitive"}) {
      if (const SchemaJson* value = member_of(given, key)) {
        metadata[key] = *value;
      }
    }
  }

  bool are_in(const Version& version) const {
    const auto matches = [](const SchemaJson& wanted, const SchemaJson& found) {
      return wanted.is_null() || json_text(wanted, true) == json_text(found, true);
    };
    const VersionFields stored(other_fields_of(version));
    return matches(metadata, stored.metadata) && matches(rule_set, stored.rule_set);
  }
};

// Finds the version that has the request's schema and fields. A `number` below 1 matches any
// version.
std::optional<int32_t> version_with(const Call& call, const Candidate& candidate,
                                    bool takes_deleted, int32_t number = 0) {
  const VersionFields fields(call.body);
  return find_version(call.store, call.subject, candidate, [&](int32_t at) {
    const Version& version = *call.store.version({call.subject, at});
    return (takes_deleted || !version.is_deleted) && (number < 1 || at == number) &&
           fields.are_in(version);
  });
}

// kraftlab 0.4 accepted metadata and did not store it, so its versions match any metadata.
std::optional<int32_t> legacy_version_with(const Call& call, const Candidate& candidate) {
  VersionFields fields(call.body);
  if (std::exchange(fields.metadata, nullptr).is_null()) {
    return std::nullopt;
  }
  return find_version(call.store, call.subject, candidate, [&](int32_t at) {
    const Version& version = *call.store.version({call.subject, at});
    return (call.flag("deleted") || !version.is_deleted) && call.store.is_legacy(version.id) &&
           version.other_fields.empty() && fields.are_in(version);
  });
}

// Validates the shape of "metadata", because Confluent's registry could not read a malformed
// record.
Outcome<> check_metadata(const Call& call) {
  const auto is_names = [](const SchemaJson& list) {
    return list.is_array() && std::ranges::all_of(list, &SchemaJson::is_string);
  };
  const auto is_map_of = [](const SchemaJson& map, const auto& is_value) {
    return map.is_null() || (map.is_object() && std::ranges::all_of(map, is_value));
  };
  SchemaJson metadata = content_of(call.body, "metadata");
  if (metadata.is_null() ||
      (metadata.is_object() && is_map_of(metadata["tags"], is_names) &&
       is_map_of(metadata["properties"], &SchemaJson::is_primitive) &&
       (metadata["sensitive"].is_null() || is_names(metadata["sensitive"])))) {
    return {};
  }
  return failure(
      Code::InvalidSchema, "Invalid metadata. Write it like {}",
      R"({"properties": {"owner": "me"}, "tags": {"Order.id": ["PII"]}, "sensitive": []})");
}

// Returns the incompatibilities with the newest version that the subject's compatibility level
// rejects.
std::vector<std::string> incompatibilities_in_subject(const Call& call,
                                                      const Candidate& candidate) {
  const Subject* subject = call.store.subject(call.subject);
  const Level& level = call.store.level_of(call.subject);
  if (subject == nullptr) {
    return {};
  }
  for (const int32_t version : std::views::reverse(subject->live)) {
    auto found = incompatibilities(call.store, {call.subject, version}, candidate, level);
    if (!found.empty() || !level.is_transitive) {
      return found;
    }
  }
  return {};
}

Outcome<> check_new_version(const Call& call, const Candidate& candidate) {
  for (const auto& [name, target] : candidate.schema.references) {
    const Version* referenced = call.store.version(target);
    if (referenced == nullptr || referenced->is_deleted) {
      return failure(
          Code::InvalidSchema,
          "Invalid schema: its reference {} names version {} of the subject {}, which is deleted",
          name, target.version, target.subject);
    }
  }
  if (const auto found = incompatibilities_in_subject(call, candidate); !found.empty()) {
    return failure(Code::Incompatible,
                   "Schema being registered is incompatible with an earlier schema for subject "
                   "\"{}\", whose compatibility is {}. {}.",
                   call.subject, call.store.level_of(call.subject).name,
                   kafka::join_with(". ", found));
  }
  return {};
}

Outcome<int32_t> successor_of(int32_t number, std::string_view what) {
  if (number == INT32_MAX) {
    return failure(Code::NotPermitted, "No {} is left above {}", what, number);
  }
  return number + 1;
}

Outcome<int32_t> next_version(const Call& call) {
  const Subject* subject = call.store.subject(call.subject);
  return successor_of(subject == nullptr ? 0 : subject->versions.rbegin()->first, "version");
}

Outcome<Decision> with_version(const Call& call, int32_t number, int32_t id, const Schema& schema) {
  TRY(reject_unsupported(call, {"ruleSet"}));
  Version version{.id = id};
  if (const VersionFields fields(call.body); !fields.metadata.is_null()) {
    version.other_fields = json_text({{"metadata", fields.metadata}});
  }
  LogRecords records = has_legacy_spelling(schema) ? call.store.end_legacy_ids() : LogRecords();
  records.push_back(Store::set_version({call.subject, number}, version, schema).front());
  return reply({{"id", id}}, std::move(records));
}

// The mode IMPORT takes the id and the version of another registry, and checks no compatibility.
Outcome<Decision> import_version(const Call& call, const Candidate& candidate, int32_t id) {
  const StoredSchema* owner = call.store.schema(id);
  if (owner != nullptr && owner->schema != candidate.schema) {
    return failure(Code::NotPermitted,
                   "Overwrite new schema with id {} is not permitted: another schema has it", id);
  }
  int32_t number = integer_in(call.body, "version").value_or(0);
  if (const auto known = version_with(call, candidate, false); number < 1 && known) {
    number = *known;
  } else if (number < 1) {
    number = TRY(next_version(call));
  }
  const Version* taken = call.store.version({call.subject, number});
  if (taken != nullptr && taken->id != id) {
    return failure(Code::NotPermitted, "Version {} of {} already has the id {}", number,
                   call.subject, taken->id);
  }
  return with_version(call, number, id, candidate.schema);
}

}  // namespace

Outcome<Decision> register_version(const Call& call) {
  TRY(reject_unsupported(call, {"schemaTagsToAdd", "schemaTagsToRemove"}));
  TRY(check_metadata(call));
  const Candidate candidate = TRY(candidate_of(call));
  const int32_t wanted_id = integer_in(call.body, "id").value_or(0);
  const bool imports = call.store.mode_of(call.subject) == "IMPORT";
  if (imports && wanted_id > 0) {
    return import_version(call, candidate, wanted_id);
  }
  const auto id_at = [&](int32_t version) {
    return call.store.version({call.subject, version})->id;
  };
  const int32_t wanted_number = integer_in(call.body, "version").value_or(0);
  const auto known = version_with(call, candidate, false, wanted_number);
  if (known && (wanted_id <= 0 || wanted_id == id_at(*known))) {
    return reply({{"id", id_at(*known)}});
  }
  TRY(check_writable(call));
  if (imports || wanted_id > 0) {
    return failure(
        Code::NotPermitted, "Subject {} is {}", call.subject,
        imports ? "in import mode: give the schema's id" : "not in import mode: leave the id out");
  }
  TRY(check_new_version(call, candidate));
  const int32_t number = TRY(next_version(call));
  if (wanted_number > 0 && wanted_number != number) {
    return failure(Code::InvalidSchema,
                   R"(The next version of {} is {}, not {}. Correct "version", or leave it out)",
                   call.subject, number, wanted_number);
  }
  const auto has_its_references = [&](int32_t version) {
    return call.store.schema(id_at(version))->schema.references == candidate.schema.references;
  };
  if (const auto earlier = find_version(call.store, call.subject, candidate, has_its_references)) {
    return with_version(call, number, id_at(*earlier), call.store.schema(id_at(*earlier))->schema);
  }
  const std::vector<int32_t> ids = call.store.ids_of(candidate.schema);
  const int32_t id = TRY(ids.empty() ? successor_of(call.store.highest_id(), "id") : ids.front());
  return with_version(call, number, id, candidate.schema);
}

Outcome<Decision> look_up_version(const Call& call) {
  TRY(subject_of(call, call.flag("deleted")));
  const Candidate candidate = TRY(candidate_of(call));
  auto version = version_with(call, candidate, false);
  version = version || !call.flag("deleted") ? version : version_with(call, candidate, true);
  version = version ? version : legacy_version_with(call, candidate);
  if (!version) {
    return failure(Code::NoSchema, "Schema not found: no version of {} has it", call.subject);
  }
  const SchemaJson described = TRY(describe_version(call, {call.subject, *version}));
  return reply(described);
}

Outcome<Decision> test_compatibility(const Call& call) {
  std::optional<VersionKey> earlier;
  if (!call.version.empty()) {
    const auto key = version_of(call, false);
    const bool is_first =
        !key && key.error().code == Code::NoSubject && !kafka::parse_number<uint32_t>(call.version);
    if (!is_first) {
      earlier = TRY(key);
    }
  }
  const Candidate candidate = TRY(candidate_of(call));
  const auto found = earlier ? incompatibilities(call.store, *earlier, candidate,
                                                 call.store.level_of(call.subject))
                             : incompatibilities_in_subject(call, candidate);
  SchemaJson verdict = {{"is_compatible", found.empty()}};
  if (call.flag("verbose")) {
    verdict["messages"] = found;
  }
  return reply(verdict);
}

}  // namespace kraftlab::schemas
