// Why a command of the drills was refused.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <utility>

#include "broker/client/common/tool_error.h"
#include "protocol/result.h"

namespace kraftlab::drills {

// The values of the {names} in a text or a command.
using Variables = std::map<std::string, std::string>;

struct DrillError {
  DrillError(std::string error_code, Variables values = {})
      : code(std::move(error_code)), variables(std::move(values)) {}
  // These two let TRY pass on the failures of files, processes and Kafka's client.
  DrillError(const kafka::Error& error) : DrillError("failed", {{"reason", error.message}}) {}
  DrillError(const kafka::ToolError& error) : DrillError("failed", {{"reason", error.message}}) {}

  std::string code;  // of the table `errors` in catalog/texts.toml
  Variables variables;
};

template <class T = void>
using DrillResult = std::expected<T, DrillError>;

inline std::unexpected<DrillError> drill_error(std::string code, Variables variables = {}) {
  return std::unexpected(DrillError(std::move(code), std::move(variables)));
}

inline std::unexpected<DrillError> drill_failure(std::string reason) {
  return drill_error("failed", {{"reason", std::move(reason)}});
}

}  // namespace kraftlab::drills
