#include "labs/schema_registry/tools/registry_client.h"

#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>
#include <deque>

#include "broker/credentials/http_client.h"
#include "labs/local/os/words.h"
#include "labs/schema_registry/api/matching.h"
#include "labs/schema_registry/store/schema_fields.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kraftlab::schemas {
namespace {

constexpr int64_t response_wait_ms_max = 30'000;
constexpr size_t response_bytes_max = 32 << 20;

kafka::Result<kafka::HttpResponse> send_request(boost::urls::url url, const std::string& login,
                                                const std::string& body,
                                                const kafka::Settings& tls) {
  kafka::HttpCall call{
      .url = std::string(url.remove_userinfo().buffer()),
      .authorization = login.empty() ? "" : "Basic " + kafka::to_base64(kafka::bytes_of(login)),
      .body = body,
      .content_type = "application/vnd.schemaregistry.v1+json",
      .trust_setting = "the property schema.registry.ssl.truststore.location",
      .response_bytes_max = response_bytes_max,
      .connect_timeout_ms = response_wait_ms_max,
      .read_timeout_ms = response_wait_ms_max};
  TRY(kafka::configure_tls(call, tls));
  return kafka::call_http(call, {});
}

Checked<SchemaJson> json_in(const kafka::HttpResponse& response) {
  const SchemaJson json = read_schema_json(response.body).value_or(SchemaJson());
  if (response.status == 200 && json.is_object()) {
    return json;
  }
  if (const auto message = text_member(json, "message")) {
    return invalid("{}; error code: {}", *message,
                   integer_in(json, "error_code").value_or(response.status));
  }
  return invalid(
      "the response, with status {}, is not that of a schema registry. Check schema.registry.url",
      response.status);
}

}  // namespace

Checked<SchemaJson> RegistryClient::ask(const std::vector<std::string>& path,
                                        const SchemaJson& body, std::string_view query) const {
  std::vector<std::string> failures;
  for (const std::string& item : split_at(',', urls_)) {
    const std::string base(kafka::trim(item.substr(0, item.find_last_not_of("/ ") + 1)));
    const auto parsed = boost::urls::parse_uri(base);
    if (!parsed || (parsed->scheme() != "http" && parsed->scheme() != "https") ||
        parsed->encoded_host().empty()) {
      return invalid("schema.registry.url must be like http://localhost:8081 or https://HOST:PORT");
    }
    boost::urls::url url = *parsed;
    for (const std::string& part : path) {
      url.segments().push_back(part);
    }
    if (!query.empty()) {
      url.set_query(query);
    }
    const auto response = send_request(url, login_.empty() ? url.userinfo() : login_,
                                       body.is_null() ? "" : json_text(body), tls_);
    if (response) {
      return json_in(*response);
    }
    failures.push_back(
        fmt::format("{}: {}", std::string(url.encoded_host_and_port()), response.error().message));
    if (response.error().code != kafka::ErrorCode::NetworkException) {
      return invalid("the request to the schema registry failed at {}", failures.back());
    }
  }
  return invalid(
      "the schema registry cannot be reached at {}. Start it, or give its address with --property "
      "schema.registry.url=URL",
      kafka::join_with("; ", failures));
}

Parsed RegistryClient::resolve(const Schema& schema, JsonStyle style) const {
  Sources sources{.text = schema.text, .is_stored = true, .style = style};
  std::set<std::string> names;
  for (std::deque waiting(schema.references.begin(), schema.references.end()); !waiting.empty();
       waiting.pop_front()) {
    const auto& [name, target] = waiting.front();
    if (!names.insert(name).second) {
      continue;
    }
    if (names.size() > references_max) {
      return invalid("it refers to more than {} schemas", references_max);
    }
    const SchemaJson found =
        TRY(ask({"subjects", target.subject, "versions", std::to_string(target.version)}, {},
                "deleted=true"));
    const Schema referenced = TRY(schema_in(found));
    sources.referenced.insert(sources.referenced.begin(), {name, referenced.text});
    waiting.insert(waiting.end(), referenced.references.begin(), referenced.references.end());
  }
  return parse(schema.type, sources);
}

}  // namespace kraftlab::schemas
