#include "labs/grader/verdict/repeated_error.h"

#include <charconv>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "labs/grader/diagnoses/error_table.h"
#include "protocol/inspect.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

// From the inspector's text: code for each kind of response would lengthen the build of lab 01.
kafka::ErrorCode first_error_of(const Exchange& exchange) {
  constexpr std::string_view field = "error_code\":";
  const std::string json = kafka::inspect(exchange.header.api_key, exchange.header.api_version,
                                          kafka::Direction::Response, kafka::Notation::Json,
                                          kafka::bytes_of(*exchange.response));
  int16_t code = 0;
  for (size_t at = json.find(field); code == 0 && at != std::string::npos;
       at = json.find(field, at + 1)) {
    std::from_chars(json.data() + at + field.size(), json.data() + json.size(), code);
  }
  return static_cast<kafka::ErrorCode>(code);
}

bool is_notable(kafka::ApiKey api, kafka::ErrorCode error) {
  return error != kafka::ErrorCode::None &&
         diagnoses::error_info(api, error).severity != diagnoses::Severity::Expected;
}

}  // namespace

Message RepeatedError::line() const {
  return msg("frames {} to {}: {} got {} {} times in a row", first.frame, last.frame,
             kafka::name(api), kafka::name(error), count);
}

std::optional<RepeatedError> repeated_error_in(const Model& model) {
  constexpr size_t count_min = 5;
  using Caller = std::pair<int, kafka::ApiKey>;  // a program, and what it asks for
  std::map<Caller, RepeatedError> series;
  std::set<Caller> complete;
  std::optional<RepeatedError> longest;
  for (const Exchange& exchange : model.exchanges | std::views::reverse) {
    const Fact& request = model.fact_of(exchange);
    const auto api = static_cast<kafka::ApiKey>(exchange.header.api_key);
    const Caller caller{request.program, api};
    if (!request.by_program() || !exchange.response || complete.contains(caller)) {
      continue;
    }
    const kafka::ErrorCode error = first_error_of(exchange);
    RepeatedError& one =
        series.try_emplace(caller, RepeatedError{request, request, api, error}).first->second;
    if (!exchange.fault.empty() || error != one.error || !is_notable(api, error)) {
      complete.insert(caller);
      continue;
    }
    one.first = request;
    if (++one.count >= (longest ? longest->count : count_min)) {
      longest = one;
    }
  }
  return longest;
}

}  // namespace kraftlab
