// The records of `_schemas`: how the store reads them, and writes those of a change.
#include <algorithm>

#include "labs/schema_registry/store/schema_fields.h"

namespace kraftlab::schemas {
namespace {

constexpr const char* spelling_subject = "kraftlab.spelling";

std::string record_key(std::string_view type, const std::string& subject, int32_t version = 0) {
  std::string key = fmt::format(R"({{"keytype":"{}")", type);
  if (!subject.empty()) {
    key += R"(,"subject":)";
    write_json_string(subject, key);
  }
  return key + (type == "SCHEMA" ? fmt::format(R"(,"version":{},"magic":1}})", version)
                                 : R"(,"magic":0})");
}

std::string fields_but(SchemaJson object, std::initializer_list<const char*> known) {
  for (const char* key : known) {
    object.erase(key);
  }
  return object.empty() ? "" : json_text(object);
}

std::string with_fields(const SchemaJson& object, const std::string& others) {
  const std::string text = json_text(object);
  return others.empty()   ? text
         : object.empty() ? others
                          : text.substr(0, text.size() - 1) + "," + others.substr(1);
}

Config config_in(const SchemaJson& value) {
  const SchemaJson* normalizes = member_of(value, "normalize");
  return {.level = level_named(text_member(value, "compatibilityLevel").value_or("")),
          .normalizes = normalizes != nullptr && normalizes->is_boolean()
                            ? std::optional(normalizes->get<bool>())
                            : std::nullopt,
          .other_fields = fields_but(value, {"subject", "compatibilityLevel", "normalize"})};
}

}  // namespace

Checked<> Store::apply(const LogRecord& record) {
  const SchemaJson key = TRY(read_schema_json(record.key));
  const SchemaJson value = TRY(read_schema_json(record.value.value_or("{}")));
  const std::string type = text_member(key, "keytype").value_or("");
  const VersionKey at{text_member(key, "subject").value_or(""),
                      integer_in(key, "version").value_or(0)};
  if (!value.is_object() || type.empty()) {
    return invalid("it is no record of a schema registry");
  }
  if (at.subject.starts_with(":.")) {
    return invalid("its subject is in a context, and this registry has none");
  }
  if (const std::string usual = record_key(type, at.subject, at.version); usual != record.key) {
    other_spellings_[usual].insert(record.key);
  }
  highest_id_ =
      std::max(highest_id_, integer_in(value, type == "NOOP" ? "highestId" : "id").value_or(0));
  if (type == "SCHEMA" && record.value) {
    Version version{.id = integer_in(value, "id").value_or(-1),
                    .is_deleted = value.value("deleted", SchemaJson()) == true,
                    .other_fields = fields_but(value, {"schema", "subject", "version", "id",
                                                       "schemaType", "references", "deleted"})};
    if (version.id < 0 || at.version < 1) {
      return invalid("it lacks an id or a version");
    }
    Schema schema = TRY(schema_in(value));
    return put(at, std::move(version), std::move(schema));
  }
  if (type == "SCHEMA") {
    erase(at);
  } else if (type == "DELETE_SUBJECT" && subjects_.contains(at.subject)) {
    Subject& subject = subjects_.at(at.subject);
    while (!subject.live.empty() &&
           *subject.live.begin() <= integer_in(value, "version").value_or(0)) {
      subject.versions.at(subject.live.extract(subject.live.begin()).value()).is_deleted = true;
    }
  } else if (type == "CONFIG") {
    configs_.erase(at.subject);
    if (record.value) {
      configs_[at.subject] = config_in(value);
    }
  } else if (type == "NOOP" && at.subject == spelling_subject) {
    highest_legacy_id_ = integer_in(value, "highestId");
  } else if (type == "MODE") {
    modes_.erase(at.subject);
    if (const auto mode = text_member(value, "mode")) {
      modes_[at.subject] = *mode;
    }
  }
  return {};
}

LogRecords Store::tombstones(const std::string& key) const {
  LogRecords records = {{key, std::nullopt}};
  if (const auto others = other_spellings_.find(key); others != other_spellings_.end()) {
    for (const std::string& spelling : others->second) {
      records.push_back({spelling, std::nullopt});
    }
  }
  return records;
}

LogRecords Store::set_version(const VersionKey& key, const Version& version, const Schema& schema) {
  SchemaJson value = {{"subject", key.subject}, {"version", key.version}, {"id", version.id}};
  add_schema(schema, value);
  value["deleted"] = version.is_deleted;
  return {
      {record_key("SCHEMA", key.subject, key.version), with_fields(value, version.other_fields)}};
}

LogRecords Store::delete_softly(const std::string& subject) const {
  const int32_t highest = subjects_.at(subject).versions.rbegin()->first;
  return {{record_key("DELETE_SUBJECT", subject),
           json_text({{"subject", subject}, {"version", highest}})}};
}

LogRecords Store::erase_version(const VersionKey& key) const {
  return tombstones(record_key("SCHEMA", key.subject, key.version));
}

LogRecords Store::set_config(const std::string& subject,
                             const std::optional<Config>& config) const {
  if (!config) {
    return configs_.contains(subject) ? tombstones(record_key("CONFIG", subject)) : LogRecords();
  }
  SchemaJson value = SchemaJson::object();
  if (config->normalizes) {
    value["normalize"] = *config->normalizes;
  }
  if (config->level != nullptr) {
    value["compatibilityLevel"] = config->level->name;
  }
  return {{record_key("CONFIG", subject), with_fields(value, config->other_fields)}};
}

LogRecords Store::set_mode(const std::string& subject,
                           const std::optional<std::string>& mode) const {
  if (!mode) {
    return modes_.contains(subject) ? tombstones(record_key("MODE", subject)) : LogRecords();
  }
  return {{record_key("MODE", subject), json_text({{"mode", *mode}})}};
}

LogRecords Store::end_legacy_ids() const {
  if (highest_legacy_id_) {
    return {};
  }
  return {{record_key("NOOP", spelling_subject), keep_highest_id().value}};
}

LogRecord Store::keep_highest_id() const {
  return {record_key("NOOP", ""), json_text({{"highestId", highest_id_}})};
}

}  // namespace kraftlab::schemas
