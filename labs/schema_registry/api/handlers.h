// The functions behind the routes of api.cc, and what they share.
#pragma once

#include "labs/schema_registry/api/api.h"

namespace kraftlab::schemas {

struct Call {
  const Store& store;
  const web::Request& request;
  std::string subject;  // the parts of the path; empty: the route has none
  std::string version;
  std::string id;
  const SchemaJson& body;
  bool is_lenient = false;  // see Sources

  bool flag(std::string_view parameter) const;
};

Decision reply(const SchemaJson& body, LogRecords records = {});

// A deleted one counts only with `takes_deleted`.
Outcome<const Subject*> subject_of(const Call& call, bool takes_deleted);
Outcome<VersionKey> version_of(const Call& call, bool takes_deleted);

// {"subject", "version", "id", "schema", ...}, in the `format` that the call asks for.
Outcome<SchemaJson> describe_version(const Call& call, const VersionKey& key);

// Without the members that are null or empty, which clients send for what they do not use.
SchemaJson content_of(const SchemaJson& object, std::string_view key);
// Fails if the body has content in one of these fields.
Outcome<> reject_unsupported(const Call& call, std::initializer_list<std::string_view> fields);

// Fails in a mode that only reads.
Outcome<> check_writable(const Call& call);

// reads.cc
Outcome<Decision> list_subjects(const Call& call);
Outcome<Decision> list_versions(const Call& call);
Outcome<Decision> list_schemas(const Call& call);
Outcome<Decision> get_version(const Call& call);
Outcome<Decision> get_latest_with_metadata(const Call& call);
Outcome<Decision> get_text_of_version(const Call& call);
Outcome<Decision> list_referrers(const Call& call);
Outcome<Decision> get_schema(const Call& call);
Outcome<Decision> get_text_of_schema(const Call& call);
Outcome<Decision> list_uses(const Call& call);

// registration.cc
Outcome<Decision> register_version(const Call& call);
Outcome<Decision> look_up_version(const Call& call);
Outcome<Decision> test_compatibility(const Call& call);

// deletion.cc
Outcome<Decision> delete_version(const Call& call);
Outcome<Decision> delete_subject(const Call& call);

// settings.cc
Outcome<Decision> get_config(const Call& call);
Outcome<Decision> put_config(const Call& call);
Outcome<Decision> delete_config(const Call& call);
Outcome<Decision> get_mode(const Call& call);
Outcome<Decision> put_mode(const Call& call);
Outcome<Decision> delete_mode(const Call& call);

}  // namespace kraftlab::schemas
