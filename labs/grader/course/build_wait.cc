#include "labs/grader/course/build_wait.h"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <initializer_list>
#include <stdexcept>
#include <string_view>

#include "broker/base/printable.h"
#include "broker/base/text.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/local/os/cleanup.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/places.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

constexpr int64_t first_build_reminder_ms = 3'000;
constexpr int64_t build_reminder_interval_ms = 10'000;

int build_limit_s() {
  const std::string text = from_environment("KRAFTLAB_BUILD_SECONDS", "300");
  const auto seconds = number_in(text, 1, INT_MAX);
  if (!seconds) {
    throw std::invalid_argument(fmt::format(
        "KRAFTLAB_BUILD_SECONDS is '{}': set it to a number of seconds, or unset it", text));
  }
  return *seconds;
}

// Returns the last line that contains one of the signs, or an empty string.
std::string last_line_with(const std::string& text, std::initializer_list<std::string_view> signs) {
  std::string found;
  for (const std::string& line : split_at('\n', text)) {
    if (std::ranges::any_of(signs, [&](std::string_view sign) { return line.contains(sign); })) {
      found = line;
    }
  }
  return kafka::printable(kafka::trim(found));
}

// Fails if the output of a failed build shows that the machine is the cause.
Result<> check_build_output(const std::string& text) {
  if (const auto line = last_line_with(text, {"o space left on device", "isk quota exceeded"});
      !line.empty()) {
    return kafka::fail(build_trouble, fmt::format(build_found_disk_full, line));
  }
  // lab-missing reports a jar that could not be fetched, with its remedy.
  if (const auto line = last_line_with(text, {": Get \"http", ": read \"http", ": reading http"});
      !line.empty()) {
    return kafka::fail(build_trouble, fmt::format(download_failed, line));
  }
  return {};
}

}  // namespace

void announce_in_english(const Message& line) {
  print_error(line.english());
}

BuildWait::BuildWait(Announcer announce)
    : announce_(std::move(announce)),
      limit_s_(build_limit_s()),
      next_reminder_ms_(first_build_reminder_ms) {}

Result<> BuildWait::note(const std::string& tool, int64_t waited_ms) {
  if (waited_ms / 1000 >= limit_s_) {
    return kafka::fail(build_trouble, fmt::format(build_took_too_long, limit_s_, tool));
  }
  if (announce_ && waited_ms >= next_reminder_ms_) {
    next_reminder_ms_ = waited_ms + build_reminder_interval_ms;
    announce_(msg("{} of {} s; waiting for: {}", waited_ms / 1000, limit_s_,
                  msg("compiling or downloading, by {}", tool)));
  }
  return {};
}

Result<ProgramOutput> run_build(const std::string& tool, Command command,
                                const Announcer& announce) {
  using std::chrono::milliseconds;
  using std::chrono::steady_clock;
  BuildWait wait(announce);
  const Descriptor memory(memfd_create("build", MFD_CLOEXEC));
  command.output = fmt::format("/proc/self/fd/{}", memory.get());  // start() reports a -1.
  const auto began = steady_clock::now();
  auto process = TRY(Process::start(command));
  // If the grader is killed, only the command itself ends with it, and not its compiler.
  const Cleanup compilers =
      TRY(Cleanup::start(R"(kill -s KILL -- "-$1" 2>/dev/null)", {std::to_string(process.pid())}));
  while (!process.wait_until(steady_clock::now() + milliseconds(250))) {
    const std::string step =
        last_line_with(last_lines(command.output), {"go: downloading", "lab-java: "});
    TRY(wait.note(step.empty() ? tool : fmt::format("{} ({})", tool, step),
                  (steady_clock::now() - began) / milliseconds(1)));
  }
  ProgramOutput output{process.exit_code(), read_file(command.output)};
  if (output.exit_code != 0) {
    TRY(check_build_output(output.text));
  }
  return output;
}

}  // namespace kraftlab
