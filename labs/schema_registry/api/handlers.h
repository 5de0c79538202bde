// The functions behind the routes of api.cc, and what they share.
#pragma once

#include "labs/schema_registry/api/api.h"

namespace kraftlab::schemas {

struct Call {
  const Store& store;
  const web::Request& request;
  // `subject`, `version` and `id` come from the path, and are empty if the route has no such part.
  std::string subject;
  std::string version;
  std::string id;
  const SchemaJson& body;
  bool is_lenient = false;  // Whether Avro's defaults and namespaces go unchecked.

  bool flag(std::string_view parameter) const;
};

Decision reply(const SchemaJson& body, LogRecords records = {});

// These look up the subject or the version in the path. A soft-deleted one needs `takes_deleted`.
Outcome<const Subject*> subject_of(const Call& call, bool takes_deleted);
Outcome<VersionKey> version_of(const Call& call, bool takes_deleted);

// Returns {"subject", "version", "id", "schema", ...}, in the `format` that the request asks for.
Outcome<SchemaJson> describe_version(const Call& call, const VersionKey& key);

// Returns a member of `object` without its null or empty parts, which clients send for unused
// features.
SchemaJson content_of(const SchemaJson& object, std::string_view key);
// Fails if the body has content in one of these fields.
Outcome<> reject_unsupported(const Call& call, std::initializer_list<std::string_view> fields);

// Fails if the subject is in a read-only mode.
Outcome<> check_writable(const Call& call);

// These handlers are in reads.cc.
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

// These handlers are in registration.cc.
Outcome<Decision> register_version(const Call& call);
Outcome<Decision> look_up_version(const Call& call);
Outcome<Decision> test_compatibility(const Call& call);

// These handlers are in deletion.cc.
Outcome<Decision> delete_version(const Call& call);
Outcome<Decision> delete_subject(const Call& call);

// These handlers are in settings.cc.
Outcome<Decision> get_config(const Call& call);
Outcome<Decision> put_config(const Call& call);
Outcome<Decision> delete_config(const Call& call);
Outcome<Decision> get_mode(const Call& call);
Outcome<Decision> put_mode(const Call& call);
Outcome<Decision> delete_mode(const Call& call);

}  // namespace kraftlab::schemas
