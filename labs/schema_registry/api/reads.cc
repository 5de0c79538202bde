// The routes that list and show subjects, versions and schemas.
#include <algorithm>
#include <ranges>

#include "labs/local/os/words.h"
#include "labs/schema_registry/api/handlers.h"
#include "labs/schema_registry/api/matching.h"
#include "labs/schema_registry/store/schema_fields.h"

namespace kraftlab::schemas {
namespace {

// Page: builds the part of a list that the parameters `offset` and `limit` select. It writes JSON
// text directly, because the list may be long.
class Page {
 public:
  explicit Page(const Call& call)
      : to_skip_(number_in(call.request.parameter("offset"), 0, INT32_MAX).value_or(0)),
        room_(number_in(call.request.parameter("limit"), 0, INT32_MAX).value_or(INT32_MAX)) {}

  void add(const SchemaJson& item) {
    if (to_skip_-- <= 0 && room_-- > 0) {
      items_ += items_.empty() ? "" : ",";
      write_json(item, items_);
    }
  }
  Decision reply() const { return {"[" + items_ + "]"}; }

 private:
  int64_t to_skip_;
  int64_t room_;
  std::string items_;
};

bool is_listed(const Call& call, bool is_deleted) {
  return call.flag("deletedOnly") ? is_deleted : !is_deleted || call.flag("deleted");
}

// Clients that know contexts send ":*:" for all of them, and ":.:" for the default context.
bool has_prefix(const Call& call, std::string_view subject) {
  const std::string_view prefix = call.request.parameter("subjectPrefix");
  const bool has_context = prefix.starts_with(":*:") || prefix.starts_with(":.:");
  return subject.starts_with(prefix.substr(has_context ? 3 : 0));
}

Outcome<const StoredSchema*> schema_of(const Call& call) {
  const StoredSchema* stored = call.store.schema(number_in(call.id, 0, INT32_MAX).value_or(-1));
  if (stored == nullptr) {
    return failure(Code::NoSchema, "Schema {} not found", call.id);
  }
  return stored;
}

Outcome<Schema> in_format(const Call& call, Schema schema) {
  const std::string_view format = call.request.parameter("format");
  const bool is_resolved = format == "resolved" && schema.type == "AVRO";
  if (is_resolved || (format == "serialized" && schema.type == "PROTOBUF")) {
    const auto parsed = parse(call.store, schema, true);
    if (!parsed) {
      return failure(Code::InvalidSchema, "Invalid schema in the registry's topic: {}",
                     parsed.error());
    }
    schema.text = is_resolved ? (*parsed)->text({.is_expanded = true}) : (*parsed)->serialized();
  }
  return schema;
}

void add_metadata(const Version& version, SchemaJson& described) {
  if (auto metadata = content_of(other_fields_of(version), "metadata"); !metadata.is_null()) {
    described["metadata"] = std::move(metadata);
  }
}

std::vector<std::string> values_of(const Call& call, std::string_view parameter) {
  std::vector<std::string> values;
  for (const auto& [name, value] : call.request.all_parameters) {
    if (name == parameter) {
      values.push_back(value);
    }
  }
  return values;
}

bool has_properties(const Version& version, const std::vector<std::string>& keys,
                    const std::vector<std::string>& values) {
  const SchemaJson properties =
      content_of(content_of(other_fields_of(version), "metadata"), "properties");
  return !properties.is_null() &&
         std::ranges::equal(keys, values, [&](const std::string& key, const std::string& value) {
           return text_member(properties, key) == value;
         });
}

}  // namespace

Outcome<SchemaJson> describe_version(const Call& call, const VersionKey& key) {
  const int32_t id = call.store.version(key)->id;
  const Schema schema = TRY(in_format(call, call.store.schema(id)->schema));
  SchemaJson described = {{"subject", key.subject}, {"version", key.version}, {"id", id}};
  add_schema(schema, described);
  add_metadata(*call.store.version(key), described);
  return described;
}

Outcome<Decision> list_subjects(const Call& call) {
  Page page(call);
  for (const auto& [name, subject] : call.store.subjects()) {
    if (has_prefix(call, name) && is_listed(call, subject.live.empty())) {
      page.add(name);
    }
  }
  return page.reply();
}

Outcome<Decision> list_versions(const Call& call) {
  const Subject* subject = TRY(subject_of(call, is_listed(call, true)));
  Page page(call);
  for (const auto& [number, version] : subject->versions) {
    if (is_listed(call, version.is_deleted)) {
      page.add(number);
    }
  }
  return page.reply();
}

Outcome<Decision> list_schemas(const Call& call) {
  Page page(call);
  const bool only_latest = call.flag("latestOnly");
  for (const auto& [name, subject] : call.store.subjects()) {
    for (const auto& [number, version] : subject.versions) {
      const bool is_latest = !subject.live.empty() && number == *subject.live.rbegin();
      if (has_prefix(call, name) && is_listed(call, version.is_deleted) &&
          (is_latest || !only_latest)) {
        const SchemaJson described = TRY(describe_version(call, {name, number}));
        page.add(described);
      }
    }
  }
  return page.reply();
}

Outcome<Decision> get_version(const Call& call) {
  const VersionKey key = TRY(version_of(call, call.flag("deleted")));
  const SchemaJson described = TRY(describe_version(call, key));
  return reply(described);
}

Outcome<Decision> get_latest_with_metadata(const Call& call) {
  const auto keys = values_of(call, "key");
  const auto values = values_of(call, "value");
  if (keys.size() != values.size()) {
    return failure(Code::BadRequest, "Give a value for each key, as in ?key=owner&value=billing");
  }
  const Subject* subject = TRY(subject_of(call, call.flag("deleted")));
  for (const auto& [number, version] : subject->versions | std::views::reverse) {
    if ((!version.is_deleted || call.flag("deleted")) && has_properties(version, keys, values)) {
      const SchemaJson described = TRY(describe_version(call, {call.subject, number}));
      return reply(described);
    }
  }
  return failure(Code::NoSchema, "Schema not found: no version of '{}' has this metadata",
                 call.subject);
}

Outcome<Decision> get_text_of_version(const Call& call) {
  const VersionKey key = TRY(version_of(call, call.flag("deleted")));
  const SchemaJson described = TRY(describe_version(call, key));
  return Decision{described.at("schema").get<std::string>()};
}

Outcome<Decision> list_referrers(const Call& call) {
  const VersionKey key = TRY(version_of(call, true));
  Page page(call);
  for (const int32_t id : call.store.referrers(key)) {
    if (std::ranges::any_of(call.store.schema(id)->versions, [&](const VersionKey& use) {
          return !call.store.version(use)->is_deleted;
        })) {
      page.add(id);
    }
  }
  return page.reply();
}

Outcome<Decision> get_schema(const Call& call) {
  const StoredSchema* stored = TRY(schema_of(call));
  const Schema schema = TRY(in_format(call, stored->schema));
  SchemaJson described;
  add_schema(schema, described);
  const std::string subject(call.request.parameter("subject"));
  const auto own = stored->versions.lower_bound({subject, 0});
  const bool has_own = own != stored->versions.end() && own->subject == subject;
  add_metadata(*call.store.version(has_own ? *own : *stored->versions.begin()), described);
  if (call.flag("fetchLegacy")) {  // Only kraftlab's console consumers send this parameter.
    described["legacy"] = call.store.is_legacy(call.store.version(*stored->versions.begin())->id);
  }
  if (call.flag("fetchMaxId")) {
    described["maxId"] = call.store.highest_id();
  }
  return reply(described);
}

Outcome<Decision> get_text_of_schema(const Call& call) {
  const StoredSchema* stored = TRY(schema_of(call));
  const Schema schema = TRY(in_format(call, stored->schema));
  return Decision{schema.text};
}

Outcome<Decision> list_uses(const Call& call) {
  const StoredSchema* stored = TRY(schema_of(call));
  Page page(call);
  std::string_view last_subject;
  for (const VersionKey& use : stored->versions) {
    if (!is_listed(call, call.store.version(use)->is_deleted)) {
      continue;
    }
    if (call.request.path.back() == "versions") {
      page.add({{"subject", use.subject}, {"version", use.version}});
    } else if (std::exchange(last_subject, use.subject) != use.subject) {
      page.add(use.subject);
    }
  }
  return page.reply();
}

}  // namespace kraftlab::schemas
