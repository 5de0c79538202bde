// The routes that take a schema: register it, look it up, test it.
#include <algorithm>
#include <ranges>

#include "broker/base/text.h"
#include "labs/schema_registry/api/handlers.h"
#include "labs/schema_registry/api/matching.h"
#include "labs/schema_registry/store/schema_fields.h"

namespace kraftlab::schemas {
namespace {

struct Candidate {
  Schema schema;  // as it would be stored
  std::unique_ptr<ParsedSchema> parsed;
  bool normalizes = false;
};

Checked<Candidate> read_candidate(const Call& call) {
  Schema schema = TRY(schema_in(call.body));
  for (Reference& reference : schema.references) {
    const Subject* subject = call.store.subject(reference.target.subject);
    if (reference.target.version == -1 && subject != nullptr && !subject->live.empty()) {
      reference.target.version = *subject->live.rbegin();
    }
  }
  const bool normalizes = call.flag("normalize") || call.store.normalizes(call.subject);
  auto parsed = TRY(parse(call.store, schema, false));
  schema.text = parsed->text({.is_normalized = normalizes});
  if (normalizes) {
    std::ranges::sort(schema.references, {}, &Reference::name);
  }
  TRY(parse(call.store, schema, true));  // printing may have taken it past a limit
  return Candidate{std::move(schema), std::move(parsed), normalizes};
}

Outcome<Candidate> candidate_of(const Call& call) {
  auto candidate = read_candidate(call);
  if (!candidate) {
    return failure(Code::InvalidSchema, "Invalid schema: {}", candidate.error());
  }
  return std::move(*candidate);
}

std::optional<int32_t> version_with(const Call& call, const Candidate& candidate,
                                    bool takes_deleted) {
  return find_version(call.store, call.subject, candidate.schema, *candidate.parsed,
                      candidate.normalizes, takes_deleted);
}

// With the newest version that the subject's level finds fault with.
std::vector<std::string> incompatibilities_in_subject(const Call& call,
                                                      const Candidate& candidate) {
  const Subject* subject = call.store.subject(call.subject);
  const Level& level = call.store.level_of(call.subject);
  if (subject == nullptr) {
    return {};
  }
  for (const int32_t version : std::views::reverse(subject->live)) {
    auto found = incompatibilities(call.store, {call.subject, version}, candidate.schema,
                                   *candidate.parsed, level);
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

Decision with_version(const VersionKey& key, int32_t id, const Schema& schema) {
  return reply({{"id", id}}, Store::set_version(key, {.id = id}, schema));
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
  return with_version({call.subject, number}, id, candidate.schema);
}

}  // namespace

Outcome<Decision> register_version(const Call& call) {
  const Candidate candidate = TRY(candidate_of(call));
  const int32_t wanted_id = integer_in(call.body, "id").value_or(0);
  const bool imports = call.store.mode_of(call.subject) == "IMPORT";
  if (imports && wanted_id > 0) {
    return import_version(call, candidate, wanted_id);
  }
  const auto id_at = [&](int32_t version) {
    return call.store.version({call.subject, version})->id;
  };
  const auto known = version_with(call, candidate, false);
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
  if (const auto deleted = version_with(call, candidate, true);
      deleted &&
      call.store.schema(id_at(*deleted))->schema.references == candidate.schema.references) {
    return with_version({call.subject, number}, id_at(*deleted),
                        call.store.schema(id_at(*deleted))->schema);
  }
  const std::vector<int32_t> ids = call.store.ids_of(candidate.schema);
  const int32_t id = TRY(ids.empty() ? successor_of(call.store.highest_id(), "id") : ids.front());
  return with_version({call.subject, number}, id, candidate.schema);
}

Outcome<Decision> look_up_version(const Call& call) {
  TRY(subject_of(call, call.flag("deleted")));
  const Candidate candidate = TRY(candidate_of(call));
  auto version = version_with(call, candidate, false);
  version = version || !call.flag("deleted") ? version : version_with(call, candidate, true);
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
  const auto found = earlier
                         ? incompatibilities(call.store, *earlier, candidate.schema,
                                             *candidate.parsed, call.store.level_of(call.subject))
                         : incompatibilities_in_subject(call, candidate);
  SchemaJson verdict = {{"is_compatible", found.empty()}};
  if (call.flag("verbose")) {
    verdict["messages"] = found;
  }
  return reply(verdict);
}

}  // namespace kraftlab::schemas
