// kafka-run-class.sh [-daemon] [-name NAME] [-loggc] CLASS [ARGUMENT...]: runs the script that does
// what this class of Apache Kafka does. The class may have the package of any release.
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <vector>

#include "broker/client/common/console.h"
#include "broker/tools/common/old_names.h"
#include "broker/tools/tools.h"

namespace kafka {
namespace {

// Replaces this process with a script from bin/. It returns only if the script cannot be started.
int exec_script(std::string_view script, Words arguments) {
  std::error_code error;
  const auto libs = std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
  const auto path = libs.parent_path() / "bin" / fmt::format("{}.sh", script);
  if (!error) {
    arguments.insert(arguments.begin(), path.string());
    std::vector<char*> argv;
    for (std::string& word : arguments) {
      argv.push_back(word.data());
    }
    argv.push_back(nullptr);
    ::execv(path.c_str(), argv.data());
    error.assign(errno, std::generic_category());
  }
  print_error("kafka-run-class.sh: cannot run {}: {}\n", path.string(), error.message());
  return 1;
}

}  // namespace

int run_class(const Words& words) {
  Words arguments;
  size_t at = 0;
  for (; at < words.size() && words[at].starts_with('-'); ++at) {
    if (words[at] == "-daemon") {
      arguments.push_back(words[at]);
    } else if (words[at] == "-name") {  // Skip the name, which only a JVM would use.
      ++at;
    }
  }
  if (at >= words.size()) {
    print_error("USAGE: kafka-run-class.sh [-daemon] [-name NAME] [-loggc] CLASS [ARGUMENT...]\n");
    return 1;
  }
  const std::string_view script = script_of_class(words[at]);
  if (script.empty()) {
    print_error(
        "kafka-run-class.sh: no tool does the work of the class {0}, and this script starts no "
        "JVM. If you have the class, run: java -cp CLASSPATH {0}\n",
        words[at]);
    return 1;
  }
  print_error("kafka-run-class.sh: the script for {} is bin/{}.sh\n", words[at], script);
  arguments.insert(arguments.end(), words.begin() + static_cast<ptrdiff_t>(at) + 1, words.end());
  return exec_script(script, std::move(arguments));
}

}  // namespace kafka
