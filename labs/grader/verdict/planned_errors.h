// Tells the errors that a lab causes on purpose from a program's own, by what clients and psql print.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "broker/evidence/faults.h"
#include "labs/grader/model/run_data.h"
#include "labs/grader/verdict/rule.h"

namespace kraftlab {

// Texts that mark a report as that of a planned error.
using PlannedErrors = std::vector<std::string_view>;

// The texts with which clients print kafka::rejection_error.
inline constexpr auto rejection_texts = std::to_array<std::string_view>({
    "POLICY_VIOLATION",
    "PolicyViolation",
    "Policy violation",
    "do not satisfy the configured policy",
});

// Returns the errors that the lab declares, plus rejection_texts if the run's faults or the error
// probe reject a request.
inline PlannedErrors planned_errors_of(const LabCode& lab, const RunData& run) {
  const auto rejects = [](const std::string& text) {
    const kafka::FiredFault fault(text);
    return fault.is(kafka::FaultAction::Reject) || fault.plan().error == kafka::rejection_error;
  };
  PlannedErrors planned(lab.planned_errors.begin(), lab.planned_errors.end());
  if (lab.error_probe != nullptr || std::ranges::any_of(run.faults, rejects)) {
    planned.insert(planned.end(), rejection_texts.begin(), rejection_texts.end());
  }
  return planned;
}

// Returns the first of `planned` that the text contains, or an empty string.
inline std::string_view planned_error_in(std::string_view text, const PlannedErrors& planned) {
  const auto sign =
      std::ranges::find_if(planned, [&](std::string_view one) { return text.contains(one); });
  return sign != planned.end() ? *sign : "";
}

// Returns whether the error is a stack trace or a SQL error, and not just a log line. Such an error
// is worth showing even if the program kept running. Planned errors are excluded, because evidence
// of earlier releases may have recorded one as the program's error.
inline bool is_error_report(const ProgramError& error, const PlannedErrors& planned) {
  const std::string_view text = error.text;
  return planned_error_in(text, planned).empty() &&
         (!error.file.empty() || text.starts_with("Exception in thread") ||
          text.contains("ERROR:  ") || text.contains("SQLSTATE") || text.contains("PSQLException"));
}

}  // namespace kraftlab
