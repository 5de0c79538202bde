// kraftlab-first-lab: `kraftlab` with only the rules of lab 01, so that a newcomer can begin while
// the rest compiles. A command that needs more starts again in the whole program, once that is built.
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "labs/01_first_message/rules.h"
#include "labs/cli/commands.h"
#include "labs/cli/drill_command.h"
#include "labs/cli/run_command.h"
#include "labs/local/os/places.h"

namespace kraftlab {
namespace {

std::span<char*> own_arguments;  // This program's command-line arguments, without its own name.

// Runs `command` with this program's arguments, in place of this program.
[[noreturn]] void restart_as(std::vector<std::string> command) {
  std::vector<char*> words;
  words.reserve(command.size() + own_arguments.size() + 1);
  for (std::string& word : command) {
    words.push_back(word.data());
  }
  words.insert(words.end(), own_arguments.begin(), own_arguments.end());
  words.push_back(nullptr);
  execv(words.front(), words.data());
  std::perror(words.front());
  std::_Exit(EXIT_FAILURE);
}

[[noreturn]] void restart_when_built() {
  // A browser would time out during the build, so a page's request fails at once.
  if (std::string_view(own_arguments.front()) == "_page") {
    fmt::print("{}\n", R"({"status": 503, "error": "this lab is not built yet", )"
                       R"("next": "reload this page when ./lab up has finished"})");
    std::exit(EXIT_FAILURE);
  }
  restart_as({program_beside("when-built"), program_beside("kraftlab")});
}

// Switches to the whole `kraftlab` program if it has been built, before main() runs. A console that
// was started early keeps calling kraftlab-first-lab for as long as it runs.
[[gnu::constructor]] void prefer_whole_program(int count, char** arguments) {
  own_arguments = std::span(arguments, count).subspan(1);
  if (const std::string whole = program_beside("kraftlab"); access(whole.c_str(), X_OK) == 0) {
    restart_as({whole});
  }
}

}  // namespace

const LabCode* find_lab(std::string_view id) {
  static const LabCode first = first_message_lab();
  if (id != first.id) {
    restart_when_built();
  }
  return &first;
}

int verify_class(const Places& /*places*/, const std::filesystem::path& /*folder*/,
                 const ClassOptions& /*options*/) {
  restart_when_built();
}

int collect_work(const Places& /*places*/, const std::filesystem::path& /*folder*/) {
  restart_when_built();
}

int run_with_nodes(const Places& /*places*/, const RunOptions& /*options*/) {
  restart_when_built();
}

int supervise(const std::vector<std::string>& /*command*/) {
  restart_when_built();
}

int run_drill_command(const std::vector<std::string>& /*words*/) {
  restart_when_built();
}

int modernize_text(const std::vector<std::string>& /*words*/) {
  restart_when_built();
}

}  // namespace kraftlab
