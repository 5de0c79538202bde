// The diagnoses of a recording for programs and for people. notes/manual/diagnoses.md has the fields.
#pragma once

#include <nlohmann/json.hpp>

#include "labs/grader/diagnoses/traffic.h"

namespace kraftlab::diagnoses {

// `bootstrap` and `command_config` go into the suggested commands. `remark` is added to the
// report's `summary` field.
nlohmann::json report_on(const Traffic& traffic, const std::string& bootstrap,
                         const std::string& command_config, const std::string& remark);

// With `is_brief`, the text has no requests, commands or summaries. That is for a run whose
// recording and broker no longer exist.
std::string report_text(const nlohmann::json& report, size_t columns, bool is_brief);

}  // namespace kraftlab::diagnoses
