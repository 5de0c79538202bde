#include "labs/schema_registry/tools/registry_client.h"

#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>
#include <deque>

#include "labs/local/os/words.h"
#include "labs/schema_registry/api/matching.h"
#include "labs/schema_registry/store/schema_fields.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kraftlab::schemas {
namespace {

namespace http = boost::beast::http;

constexpr std::chrono::seconds response_wait_max{30};
constexpr size_t response_bytes_max = 32 << 20;

Checked<http::response<http::string_body>> send_request(const boost::urls::url& url,
                                                        const std::string& login,
                                                        const std::string& body) {
  boost::asio::ip::tcp::iostream stream;
  stream.expires_after(response_wait_max);
  stream.connect(url.host_address(), url.has_port() ? std::string(url.port()) : "80");
  stream << (body.empty() ? "GET " : "POST ") << url.encoded_target() << " HTTP/1.1\r\n"
         << "Host: " << url.encoded_host_and_port() << "\r\nConnection: close\r\n"
         << "Content-Type: application/vnd.schemaregistry.v1+json\r\n";
  if (!login.empty()) {
    stream << "Authorization: Basic " << kafka::to_base64(kafka::bytes_of(login)) << "\r\n";
  }
  stream << "Content-Length: " << body.size() << "\r\n\r\n" << body << std::flush;
  std::string bytes;
  for (std::array<char, 16384> piece{}; stream && bytes.size() < response_bytes_max;) {
    stream.read(piece.data(), piece.size());
    bytes.append(piece.data(), static_cast<size_t>(stream.gcount()));
  }
  if (bytes.empty()) {
    return std::unexpected(stream.error().message());
  }
  http::response_parser<http::string_body> parser;
  parser.body_limit(response_bytes_max);
  parser.eager(true);
  boost::system::error_code error;
  parser.put(boost::asio::buffer(bytes), error);
  if (!error && !parser.is_done()) {
    parser.put_eof(error);
  }
  if (error) {
    return invalid("its response is incomplete, or not HTTP ({})", error.message());
  }
  return parser.release();
}

Checked<SchemaJson> json_in(const http::response<http::string_body>& response) {
  const SchemaJson json = read_schema_json(response.body()).value_or(SchemaJson());
  if (response.result_int() == 200 && json.is_object()) {
    return json;
  }
  if (const auto message = text_member(json, "message")) {
    return invalid("{}; error code: {}", *message,
                   integer_in(json, "error_code").value_or(response.result_int()));
  }
  return invalid(
      "the response, with status {}, is not that of a schema registry. Check schema.registry.url",
      response.result_int());
}

}  // namespace

Checked<SchemaJson> RegistryClient::ask(const std::vector<std::string>& path,
                                        const SchemaJson& body, std::string_view query) const {
  std::vector<std::string> failures;
  for (const std::string& item : split_at(',', urls_)) {
    const std::string base(kafka::trim(item.substr(0, item.find_last_not_of("/ ") + 1)));
    const auto parsed = boost::urls::parse_uri(base);
    if (!parsed || parsed->scheme() != "http" || parsed->encoded_host().empty()) {
      return invalid(
          "schema.registry.url must be like http://localhost:8081; https is not supported");
    }
    boost::urls::url url = *parsed;
    for (const std::string& part : path) {
      url.segments().push_back(part);
    }
    if (!query.empty()) {
      url.set_query(query);
    }
    const auto response = send_request(url, login_.empty() ? url.userinfo() : login_,
                                       body.is_null() ? "" : json_text(body));
    if (response) {
      return json_in(*response);
    }
    failures.push_back(
        fmt::format("{}: {}", std::string(url.encoded_host_and_port()), response.error()));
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
