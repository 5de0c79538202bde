// What the commands report, as the JSON of --json. The terminal's output is made from the same
// objects. A text may have `code` and [links](notes/isr.md).
#pragma once

#include <nlohmann/json.hpp>

#include "labs/drills/engine/attempt.h"

namespace kraftlab::drills {

using Json = nlohmann::json;

DrillResult<Json> list_view(const Places& places, const Texts& texts);
Json status_view(const Attempt& attempt, const Texts& texts);
Json verdict_view(const Attempt& attempt, const DrillVerdict& verdict, const Texts& texts);
Json hints_view(const Attempt& attempt);
Json review_view(const Attempt& attempt, const Texts& texts);
Json service_view(const Attempt& attempt, const ServiceDefinition& service);
Json error_view(const DrillError& error, const Texts& texts);

bool is_review_open(const Attempt& attempt);

// terminal.cc: prints the result of a subcommand.
void print_view(const std::string& subcommand, const Json& view, const Texts& texts);

}  // namespace kraftlab::drills
