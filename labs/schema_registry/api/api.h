// The registry's REST API, the same as Confluent's. Pure: a request and the store yield a response,
// and the records that must be in `_schemas` before it is sent. api.cc lists the routes.
#pragma once

#include <functional>

#include "labs/http/message.h"
#include "labs/schema_registry/json/schema_json.h"
#include "labs/schema_registry/store/store.h"

namespace kraftlab::schemas {

// Confluent's error codes. A code's first three digits are the HTTP status.
enum class Code : int32_t {
  BadRequest = 400,
  NoRoute = 404,
  WrongMethod = 405,
  Incompatible = 409,
  NoSubject = 40401,
  NoVersion = 40402,
  NoSchema = 40403,
  SubjectIsDeleted = 40404,
  SubjectIsLive = 40405,
  VersionIsDeleted = 40406,
  VersionIsLive = 40407,
  NoOwnLevel = 40408,
  NoOwnMode = 40409,
  InvalidSchema = 42201,
  InvalidVersion = 42202,
  InvalidLevel = 42203,
  InvalidMode = 42204,
  NotPermitted = 42205,
  Referenced = 42206,
  InvalidSubject = 42208,
  TooLarge = 42209,
  StoreFailed = 50001,
  TimedOut = 50002,
};

struct Failure {
  Code code = Code::StoreFailed;
  std::string message;
};

template <class T = void>
using Outcome = std::expected<T, Failure>;

template <class... Arguments>
std::unexpected<Failure> failure(Code code, fmt::format_string<Arguments...> format,
                                 Arguments&&... arguments) {
  return std::unexpected(Failure{code, fmt::format(format, std::forward<Arguments>(arguments)...)});
}

struct Decision {
  std::string body;
  LogRecords records = {};
};
using Decide = std::function<Outcome<Decision>(const Store& store)>;

// Finds a request's handler. It fails if the request is invalid whatever the store holds. `request`
// must outlive the result.
Outcome<Decide> route(const web::Request& request, bool is_lenient = false);

web::Answer answer_of(const Outcome<Decision>& outcome);

}  // namespace kraftlab::schemas
