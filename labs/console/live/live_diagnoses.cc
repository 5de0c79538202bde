#include "labs/console/live/live_diagnoses.h"

#include "labs/console/server/labs_program.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/places.h"

namespace kraftlab::console {

json LiveDiagnoses::report(const std::filesystem::path& live, const std::string& bootstrap,
                           const std::filesystem::path& command_config) {
  const std::string program = program_beside("kraftlab-diagnose");
  if (live.empty() || access(program.c_str(), X_OK) != 0) {
    return {{"diagnoses", json::array()},
            {"past", json::array()},
            {"summary", live.empty() ? "This console has no recording to examine."
                                     : "Diagnoses appear when the build has finished."}};
  }
  const std::lock_guard lock(mutex_);
  const auto began = std::chrono::steady_clock::now();
  if (began < valid_until_) {
    return report_;
  }
  Command command{.arguments = {program, "--json", "--live", live, "--bootstrap", bootstrap}};
  if (!command_config.empty()) {
    command.arguments.push_back("--command-config=" + command_config.string());
  }
  const ProgramOutput output = run_labs_program(command);
  report_ = parse_json(output.text);
  if (output.exit_code != 0 || !report_.is_object()) {
    throw Refusal(500, "the recording cannot be examined: " + output.text);
  }
  const auto ended = std::chrono::steady_clock::now();
  valid_until_ = ended + rest_factor * (ended - began);
  return report_;
}

}  // namespace kraftlab::console
