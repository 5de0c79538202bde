// Waiting for a compiler or a download. That time is not the program's: the learner sees what the
// grader waits for, and a wait that is too long makes the run INCONCLUSIVE, never a FAIL.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "labs/grader/language/message.h"
#include "labs/local/os/process.h"

namespace kraftlab {

// The code of an Error that says why a program could not be built on this machine.
inline constexpr kafka::ErrorCode build_trouble = kafka::ErrorCode::OperationNotAttempted;

// Shows a line to the learner. If it is empty, nothing is shown.
using Announcer = std::function<void(const Message&)>;

// Prints the line on stderr, without a translation.
void announce_in_english(const Message& line);

class BuildWait {
 public:
  // Throws std::invalid_argument if KRAFTLAB_BUILD_SECONDS is set, but not to a positive number.
  explicit BuildWait(Announcer announce);

  // Reminds the learner from time to time that the grader waits for `tool`. Fails once `waited_ms`
  // has reached the limit.
  Result<> note(const std::string& tool, int64_t waited_ms);

 private:
  Announcer announce_;
  int limit_s_;
  int64_t next_reminder_ms_;
};

// Runs a command that compiles or downloads. It fails if the command takes too long, if a download
// of Go's fails, or if the disk is full. Any other failure is in the command's exit code.
Result<ProgramOutput> run_build(const std::string& tool, Command command,
                                const Announcer& announce);

}  // namespace kraftlab
