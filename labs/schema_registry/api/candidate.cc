#include "labs/schema_registry/api/candidate.h"

#include <algorithm>

#include "labs/schema_registry/api/matching.h"
#include "labs/schema_registry/store/schema_fields.h"

namespace kraftlab::schemas {
namespace {

// Chooses a schema's text. A text that already has an id wins, in this order: as kraftlab 0.4
// printed it, as this release prints it, and as the request has it.
Schema spelled(const Store& store, const Schema& given, const ParsedSchema& parsed,
               bool normalizes) {
  Schema schema = given;
  if (normalizes) {
    std::ranges::sort(schema.references, {}, &Reference::name);
  }
  if (has_legacy_spelling(schema)) {
    schema.text = parsed.text({.is_normalized = normalizes, .is_legacy = true});
    if (const auto ids = store.ids_of(schema); !ids.empty() && store.is_legacy(ids.front())) {
      return schema;
    }
  }
  schema.text = parsed.text({.is_normalized = normalizes});
  return !normalizes && store.ids_of(schema).empty() && !store.ids_of(given).empty() ? given
                                                                                     : schema;
}

Checked<Candidate> read_candidate(const Call& call) {
  Schema given = TRY(schema_in(call.body));
  for (Reference& reference : given.references) {
    const Subject* subject = call.store.subject(reference.target.subject);
    if (reference.target.version == -1 && subject != nullptr && !subject->live.empty()) {
      reference.target.version = *subject->live.rbegin();
    }
  }
  Candidate candidate{given, nullptr,
                      call.flag("normalize") || call.store.normalizes(call.subject)};
  Sources sources = TRY(call.store.sources_of(given));
  sources.is_lenient = call.is_lenient;
  Parsed parsed = parse(given.type, sources);
  Checked<> validity;
  if (!parsed) {
    validity = std::unexpected(parsed.error());
    parsed = parse(call.store, given, true);
  }
  if (parsed) {
    candidate.schema = spelled(call.store, given, **parsed, candidate.normalizes);
    candidate.parsed = std::move(*parsed);
  }
  if (validity) {
    TRY(parse(call.store, candidate.schema, true));  // The printed text may exceed a limit.
  } else if (call.store.ids_of(candidate.schema).empty() &&
             !find_version(call.store, call.subject, candidate, [](int32_t) { return true; })) {
    return std::unexpected(validity.error());
  }
  return candidate;
}

}  // namespace

Outcome<Candidate> candidate_of(const Call& call) {
  auto candidate = read_candidate(call);
  if (!candidate) {
    return failure(Code::InvalidSchema, "Invalid schema: {}", candidate.error());
  }
  return std::move(*candidate);
}

}  // namespace kraftlab::schemas
