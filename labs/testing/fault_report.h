// The result of a fault search, as text and as JSON.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace kraftlab {

struct FaultResult {
  std::string fault;
  std::string story;
  int status = 0;
  bool has_timed_out = false;
  bool has_fired = false;
  // Whether a repetition failed too. Only a broken run is repeated.
  std::optional<bool> is_reproduced = std::nullopt;
  // The lines of the command's output that show the failure.
  std::vector<std::string> failure = {};
  std::vector<std::string> differences = {};
  std::vector<std::string> risks = {};
  std::string repeat = {};
  std::string output = {};  // The paths of the kept output and recording.
  std::string recording = {};

  bool is_broken() const { return status != 0 || has_timed_out; }
  const char* outcome() const { return is_broken() ? "broken" : has_fired ? "passed" : "unfired"; }
};

struct SearchReport {
  std::vector<FaultResult> runs;  // The first run has no fault.
  size_t untried = 0;
  std::set<std::string> notes;
  std::set<std::string> untested_handovers;  // Each sentence says why a handover was not tested.
};

// The failed assertion in a command's output, or else its last lines.
std::vector<std::string> failure_lines(const std::string& output);

std::string search_text(const SearchReport& report);
std::string search_json(const SearchReport& report);

}  // namespace kraftlab
