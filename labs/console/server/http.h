// What a request asked and what it is answered, without the library that reads and writes them
// (server.cc does that). A handler returns an Answer, or throws a Refusal: coroutines have no TRY.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace kraftlab::console {

using nlohmann::json;
using Query = std::map<std::string, std::string, std::less<>>;

struct Request {
  std::string method;             // "GET"
  std::vector<std::string> path;  // "/api/topics/a%2Fb" is {"api", "topics", "a/b"}
  Query query;
  std::string body;
  bool is_of_learner = false;  // it came with the token (gate.h)

  // The value of a name in the query; empty if it is not there.
  std::string_view parameter(std::string_view name) const;
};

struct Answer {
  int status = 200;
  std::string type = "application/json";
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers = {};
};

// An answer that says why not. `next` is what the reader can do about it; it may be empty.
class Refusal : public std::runtime_error {
 public:
  Refusal(int status, const std::string& message, std::string next = {})
      : std::runtime_error(message), status_(status), next_(std::move(next)) {}

  int status() const { return status_; }
  const std::string& next() const { return next_; }

 private:
  int status_;
  std::string next_;
};

// Bytes that are not UTF-8 become U+FFFD: names and messages may come from any client.
Answer answer_of(const json& value, int status = 200);
Answer answer_of(const Refusal& refusal);

// Splits and decodes a request's target. Refuses with 400 what is not a path with an optional query,
// and a path with "." or ".." as a part.
void read_target(std::string_view target, Request& into);

// The body as a JSON object; a Refusal says what it is instead.
json object_in(const Request& request);

// A field of a body that is a whole number from `least` to `most`; a Refusal names the field.
int64_t number_field(const json& body, const char* name, int64_t least, int64_t most);

// A field of a body that is true or false; nothing if it is absent.
std::optional<bool> flag_field(const json& body, const char* name);

// A field of a body that is an object; empty if it is absent.
json object_field(const json& body, const char* name);

// A whole number from `least` to `most`; a Refusal names the parameter. `otherwise` if it is absent.
int64_t number_in(const Request& request, std::string_view name, int64_t otherwise, int64_t least,
                  int64_t most);

// The same for a part of the path, which is a place that does not exist (404) if it is no number.
int64_t number_at(const Request& request, size_t part, int64_t most);

}  // namespace kraftlab::console
