#include "labs/grader/course/jdk.h"

#include <chrono>

#include "broker/base/text.h"
#include "labs/local/os/process.h"

namespace kraftlab {

std::string why_no_jdk(const std::filesystem::path& labs) {
  const auto ended = output_of({.arguments = {(labs / "runtime/bin/lab-java").string(), "--jdk"}},
                               std::chrono::steady_clock::now() + std::chrono::minutes(1));
  if (!ended) {
    return ended.error().message;
  }
  const auto& [exit_code, text] = *ended;
  const std::string_view said = kafka::trim(text);
  // The message is returned without its prefix "lab-java:".
  return exit_code == 0 ? "" : std::string(said.substr(said.find(' ') + 1));
}

}  // namespace kraftlab
