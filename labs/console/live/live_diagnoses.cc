#include "labs/console/live/live_diagnoses.h"

#include <algorithm>
#include <utility>

#include "broker/evidence/live.h"
#include "labs/console/server/labs_program.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/places.h"

namespace kraftlab::console {
namespace {

uintmax_t recorded_bytes_in(const std::filesystem::path& live) {
  uintmax_t bytes = 0;
  std::error_code is_absent;
  for (const auto& file : std::filesystem::directory_iterator(live, is_absent)) {
    const uintmax_t size = file.file_size(is_absent);
    bytes += !is_absent && kafka::evidence::parse_part_name(file.path().filename()) ? size : 0;
  }
  return bytes;
}

}  // namespace

// Returns the pause before the next run of kraftlab-diagnose. It takes a fifth of a CPU at most,
// and less the longer nothing changes. It also runs without new requests, because some diagnoses
// depend on the time.
LiveDiagnoses::Clock::duration LiveDiagnoses::rest(bool has_grown) const {
  const Clock::duration longest = std::chrono::seconds(has_grown ? 15 : 60);
  const Clock::duration wanted = has_grown ? std::min((examined_ - changed_) / 10, 50 * run_time_)
                                           : examined_ - std::max(grown_, changed_);
  return std::max(4 * run_time_, std::min(wanted, longest));
}

json LiveDiagnoses::report(const std::filesystem::path& live, const std::string& bootstrap,
                           const std::filesystem::path& command_config) {
  const std::string program = program_beside("kraftlab-diagnose");
  if (live.empty() || access(program.c_str(), X_OK) != 0) {
    return {{"diagnoses", json::array()},
            {"past", json::array()},
            {"clients", json::array()},
            {"groups", json::array()},
            {"summary", live.empty() ? "This console has no recording to examine."
                                     : "Diagnoses appear when the build has finished."}};
  }
  const std::lock_guard lock(mutex_);
  const auto began = Clock::now();
  const uintmax_t bytes = recorded_bytes_in(live);
  if (began < examined_ + rest(bytes != recorded_bytes_)) {
    return report_;
  }
  Command command{.arguments = {program, "--json", "--live", live, "--bootstrap", bootstrap}};
  if (!command_config.empty()) {
    command.arguments.push_back("--command-config=" + command_config.string());
  }
  const ProgramOutput output = run_labs_program(command);
  json latest = parse_json(output.text);
  if (output.exit_code != 0 || !latest.is_object()) {
    throw Refusal(500, "the recording cannot be examined: " + output.text);
  }
  examined_ = Clock::now();
  run_time_ = examined_ - began;
  grown_ = std::exchange(recorded_bytes_, bytes) != bytes ? examined_ : grown_;
  changed_ = latest["diagnoses"] != report_["diagnoses"] ? examined_ : changed_;
  report_ = std::move(latest);
  return report_;
}

}  // namespace kraftlab::console
