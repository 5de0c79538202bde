#include <algorithm>
#include <array>

#include "broker/base/text.h"
#include "labs/local/os/words.h"
#include "labs/schema_registry/api/handlers.h"
#include "protocol/wire.h"

namespace kraftlab::schemas {
namespace {

constexpr size_t subject_bytes_max = 1000;

struct Route {
  std::string_view method;
  std::string_view path;  // S stands for a subject, V for a version, and N for a schema id.
  Outcome<Decision> (*handle)(const Call& call);
};

Outcome<Decision> greet(const Call& /*call*/) {
  return Decision{"{}"};
}
Outcome<Decision> list_types(const Call& /*call*/) {
  return Decision{R"(["JSON","PROTOBUF","AVRO"])"};
}
Outcome<Decision> list_contexts(const Call& /*call*/) {
  return Decision{R"(["."])"};
}

constexpr auto routes = std::to_array<Route>({
    {"GET", "", greet},
    {"GET", "contexts", list_contexts},
    {"GET", "schemas", list_schemas},
    {"GET", "schemas/types", list_types},
    {"GET", "schemas/ids/N", get_schema},
    {"GET", "schemas/ids/N/schema", get_text_of_schema},
    {"GET", "schemas/ids/N/subjects", list_uses},
    {"GET", "schemas/ids/N/versions", list_uses},
    {"GET", "subjects", list_subjects},
    {"POST", "subjects/S", look_up_version},
    {"DELETE", "subjects/S", delete_subject},
    {"GET", "subjects/S/metadata", get_latest_with_metadata},
    {"GET", "subjects/S/versions", list_versions},
    {"POST", "subjects/S/versions", register_version},
    {"GET", "subjects/S/versions/V", get_version},
    {"DELETE", "subjects/S/versions/V", delete_version},
    {"GET", "subjects/S/versions/V/schema", get_text_of_version},
    {"GET", "subjects/S/versions/V/referencedby", list_referrers},
    {"POST", "compatibility/subjects/S/versions", test_compatibility},
    {"POST", "compatibility/subjects/S/versions/V", test_compatibility},
    {"GET", "config", get_config},
    {"GET", "config/S", get_config},
    {"PUT", "config", put_config},
    {"PUT", "config/S", put_config},
    {"DELETE", "config", delete_config},
    {"DELETE", "config/S", delete_config},
    {"GET", "mode", get_mode},
    {"GET", "mode/S", get_mode},
    {"PUT", "mode", put_mode},
    {"PUT", "mode/S", put_mode},
    {"DELETE", "mode/S", delete_mode},
});

// Matches a path against a route's pattern. Returns the values of S, V and N, or nullopt on a
// mismatch.
std::optional<std::map<char, std::string>> parts_in(const std::vector<std::string>& path,
                                                    std::string_view pattern) {
  std::map<char, std::string> parts;
  for (const std::string& given : path) {
    const std::string_view part = pattern.substr(0, pattern.find('/'));
    if (given.empty() || (part.size() != 1 && part != given)) {
      return std::nullopt;
    }
    if (part.size() == 1) {
      parts[part[0]] = given;
    }
    pattern.remove_prefix(std::min(part.size() + 1, pattern.size()));
  }
  return pattern.empty() ? std::optional(parts) : std::nullopt;
}

Outcome<> check_subject(const std::string& subject) {
  const bool has_control =
      std::ranges::any_of(subject, [](unsigned char c) { return c < ' ' || c == 0x7F; });
  if (subject.size() > subject_bytes_max || has_control || !kafka::is_utf8(subject)) {
    return failure(Code::InvalidSubject,
                   "A subject's name is UTF-8 of at most {} bytes, without control characters",
                   subject_bytes_max);
  }
  if (subject.starts_with(":.")) {
    return failure(Code::InvalidSubject,
                   "This registry has no contexts: name the subject without :.CONTEXT:");
  }
  return {};
}

Outcome<SchemaJson> body_of(const web::Request& request) {
  if (request.method != "POST" && request.method != "PUT") {
    return SchemaJson::object();
  }
  auto body = read_schema_json(request.body);
  if (!body || !body->is_object()) {
    return failure(Code::BadRequest, "The body must be a JSON object, but {}",
                   body ? "it is " + excerpt_of(*body) : body.error());
  }
  return std::move(*body);
}

}  // namespace

Outcome<Decide> route(const web::Request& request, bool is_lenient) {
  std::vector<std::string_view> methods;
  for (const Route& one : routes) {
    auto parts = parts_in(request.path, one.path);
    if (parts && one.method != (request.method == "HEAD" ? "GET" : request.method)) {
      methods.push_back(one.method);
    } else if (parts) {
      TRY(check_subject((*parts)['S']));
      SchemaJson body = TRY(body_of(request));
      return [&request, &one, is_lenient, parts = std::move(*parts),
              body = std::move(body)](const Store& store) mutable {
        return one.handle({store, request, parts['S'], parts['V'], parts['N'], body, is_lenient});
      };
    }
  }
  if (!methods.empty()) {
    return failure(Code::WrongMethod, "HTTP 405 Method Not Allowed: this address takes {}",
                   kafka::join_with(", ", methods));
  }
  return failure(Code::NoRoute, "HTTP 404 Not Found");
}

web::Answer answer_of(const Outcome<Decision>& outcome) {
  web::Answer answer{.type = "application/vnd.schemaregistry.v1+json"};
  if (outcome) {
    answer.body = outcome->body;
    return answer;
  }
  const auto code = std::to_underlying(outcome.error().code);
  answer.status = code < 1000 ? code : code / 100;
  // The message may quote invalid UTF-8.
  answer.body = SchemaJson{{"error_code", code}, {"message", outcome.error().message}}.dump(
      -1, ' ', false, SchemaJson::error_handler_t::replace);
  return answer;
}

bool Call::flag(std::string_view parameter) const {
  return kafka::lower_case(request.parameter(parameter)) == "true";
}

Decision reply(const SchemaJson& body, LogRecords records) {
  Decision decision{.records = std::move(records)};
  write_json(body, decision.body);
  return decision;
}

Outcome<const Subject*> subject_of(const Call& call, bool takes_deleted) {
  const Subject* subject = call.store.subject(call.subject);
  if (subject == nullptr || (subject->live.empty() && !takes_deleted)) {
    return failure(Code::NoSubject, "Subject '{}' not found.", call.subject);
  }
  return subject;
}

Outcome<VersionKey> version_of(const Call& call, bool takes_deleted) {
  const bool is_latest = kafka::lower_case(call.version) == "latest" || call.version == "-1";
  const auto number = number_in(call.version, 1, INT32_MAX);
  if (!number && !is_latest) {
    return failure(
        Code::InvalidVersion,
        "The specified version '{}' is not a valid version id. Write a number from 1 on, or latest",
        call.version);
  }
  const Subject* subject = TRY(subject_of(call, takes_deleted));
  const int32_t latest =
      subject->live.empty() ? subject->versions.rbegin()->first : *subject->live.rbegin();
  const VersionKey key{call.subject, number.value_or(latest)};
  const Version* version = call.store.version(key);
  if (version == nullptr || (version->is_deleted && !takes_deleted)) {
    return failure(Code::NoVersion, "Version {} not found.", key.version);
  }
  return key;
}

SchemaJson content_of(const SchemaJson& object, std::string_view key) {
  const SchemaJson* given = member_of(object, key);
  if (given == nullptr || given->empty() || *given == false || *given == "") {
    return nullptr;
  }
  if (!given->is_object()) {
    return *given;
  }
  SchemaJson content;
  for (const auto& [name, value] : given->get_ref<const SchemaJson::object_t&>()) {
    if (!value.empty()) {
      content[name] = value;
    }
  }
  return content;
}

Outcome<> reject_unsupported(const Call& call, std::initializer_list<std::string_view> fields) {
  for (const std::string_view field : fields) {
    if (!content_of(call.body, field).is_null()) {
      return failure(Code::NotPermitted,
                     R"(This registry does not support "{}". Send the request without it)", field);
    }
  }
  return {};
}

Outcome<> check_writable(const Call& call) {
  if (call.store.mode_of(call.subject).starts_with("READONLY")) {
    return failure(Code::NotPermitted, "Subject {} is in read-only mode. PUT /mode changes that",
                   call.subject);
  }
  return {};
}

}  // namespace kraftlab::schemas
