#include "labs/console/server/http.h"

#include <fmt/format.h>

#include <charconv>
#include <optional>

#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"

namespace kraftlab::console {
namespace {

std::optional<int64_t> whole_number(std::string_view text) {
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(value)
                                                                  : std::nullopt;
}

}  // namespace

Answer answer_of(const json& value, int status) {
  return {.status = status, .body = json_line(value)};
}

Answer answer_of(const Refusal& refusal) {
  json body = {{"error", refusal.what()}, {"next", adapted_text(refusal.next())}};
  if (!refusal.code().empty()) {
    body["code"] = refusal.code();
  }
  return answer_of(body, refusal.status());
}

json object_in(const Request& request) {
  json body = parse_json(request.body);
  if (!body.is_object()) {
    throw Refusal(400, "the body has to be a JSON object",
                  fmt::format("check its syntax, and nest at most {} levels", json_depth_max));
  }
  return body;
}

int64_t number_field(const json& body, const char* name, int64_t least, int64_t most) {
  const auto value = whole_number(json_line(body.value(name, json())));
  if (!value || *value < least || *value > most) {
    throw Refusal(400, fmt::format("'{}' has to be a whole number from {} to {}", name, least, most));
  }
  return *value;
}

std::optional<bool> flag_field(const json& body, const char* name) {
  const json field = body.value(name, json());
  if (!field.is_null() && !field.is_boolean()) {
    throw Refusal(400, fmt::format("'{}' has to be true or false", name));
  }
  return field.is_null() ? std::nullopt : std::optional(field.get<bool>());
}

json object_field(const json& body, const char* name) {
  json field = body.value(name, json());
  if (!field.is_object() && !field.empty()) {
    throw Refusal(400, fmt::format("'{}' has to be an object of names and values", name));
  }
  return field;
}

int64_t number_in(const Request& request, std::string_view name, int64_t otherwise, int64_t least,
                  int64_t most) {
  if (!request.query.contains(name)) {
    return otherwise;
  }
  const std::string_view text = request.parameter(name);
  const auto value = whole_number(text);
  if (!value || *value < least || *value > most) {
    throw Refusal(400, fmt::format("{} has to be a whole number from {} to {}, not '{}'", name,
                                   least, most, text));
  }
  return *value;
}

int64_t number_at(const Request& request, size_t part, int64_t most) {
  const auto value = whole_number(request.path.at(part));
  if (!value || *value < 0 || *value > most) {
    throw Refusal(404, fmt::format("'{}' is not a whole number from 0 on", request.path[part]));
  }
  return *value;
}

}  // namespace kraftlab::console
